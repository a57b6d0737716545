package io.lograft.broker.http;

import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.login.CredentialAuthenticator;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The console's sessions that this broker has begun. They are only in its memory. Thread-safe. */
final class ConsoleSessionTable {
    private static final long SESSION_MS = 12 * 3_600_000;
    private static final int SESSIONS_PER_USER_MAX = 32;

    private record Session(CallerIdentity who, long untilMs) {}

    private final BrokerAuthorizer authorizer;
    private final Map<String, Session> sessions = new ConcurrentHashMap<>();

    ConsoleSessionTable(BrokerAuthorizer authorizer) {
        this.authorizer = authorizer;
    }

    /** Returns the key of a new session. The user's oldest one ends if they have too many. */
    String begin(CallerIdentity who) {
        long wallMs = authorizer.clock().wallMs();
        sessions.values()
                .removeIf(session -> !isUnexpired(session) || session.who().expiresMs() <= wallMs);
        sessions.entrySet().stream()
                .filter(each -> each.getValue().who().name().equals(who.name()))
                .sorted(Comparator.comparingLong(each -> -each.getValue().untilMs()))
                .skip(SESSIONS_PER_USER_MAX - 1)
                .forEach(oldest -> sessions.remove(oldest.getKey()));
        String key = CredentialAuthenticator.randomText();
        sessions.put(key, fromNow(who));
        return key;
    }

    /** Returns the user, whose credentials the caller has yet to check. */
    Optional<CallerIdentity> find(String key) {
        return Optional.ofNullable(sessions.get(key)).filter(this::isUnexpired).map(Session::who);
    }

    /**
     * Continues a session with a new token of the same user, and returns whether it has. A session that is over must
     * not come back for someone who has copied its cookie.
     */
    boolean renew(String key, CallerIdentity who) {
        Session former = sessions.get(key);
        return former != null
                && isValid(former)
                && who.proof() == CallerIdentity.Proof.TOKEN
                && former.who().proof() == CallerIdentity.Proof.TOKEN
                && former.who().name().equals(who.name())
                && sessions.computeIfPresent(key, (_, _) -> fromNow(who)) != null;
    }

    void end(String key) {
        sessions.remove(key);
    }

    private Session fromNow(CallerIdentity who) {
        return new Session(who, authorizer.clock().nowMs() + SESSION_MS);
    }

    private boolean isValid(Session session) {
        return isUnexpired(session)
                && authorizer.checkCredentials(session.who()).isEmpty();
    }

    private boolean isUnexpired(Session session) {
        return authorizer.clock().nowMs() < session.untilMs();
    }
}
