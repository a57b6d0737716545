package io.lograft.broker.access.login;

import io.lograft.broker.concurrent.Clock;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the authentication failures that an operator can fix. Unauthenticated clients can cause any number, so each
 * cause is logged at most once in ten seconds. The audit log has the rest. Thread-safe.
 */
final class AuthenticationFailureLogger {
    private static final Logger LOG = LoggerFactory.getLogger(AuthenticationFailureLogger.class);
    private static final long QUIET_MS = 10_000;

    private final Clock clock;
    private final Map<String, Long> quietUntilMs = new HashMap<>();

    AuthenticationFailureLogger(Clock clock) {
        this.clock = clock;
    }

    /** The cause is one of a few texts, none of which a client chooses. */
    synchronized void warn(String cause, String host, String reason) {
        long nowMs = clock.nowMs();
        if (nowMs >= quietUntilMs.getOrDefault(cause, nowMs)) {
            quietUntilMs.put(cause, nowMs + QUIET_MS);
            LOG.warn("a Kafka client at {} cannot sign in: {}", host, reason.replaceAll("\\p{Cc}", "?"));
        }
    }
}
