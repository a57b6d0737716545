package io.lograft.broker.access;

import io.lograft.broker.concurrent.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tracks the brokers that may connect in plaintext although this broker requires TLS. A broker qualifies if it recently
 * reported, over TLS, that its {@code security.mode} is {@code optional}.
 *
 * <p>Without this exception, the rolling restart that makes TLS required would cut the restarted brokers off from the
 * others. The cluster is unprotected until that restart ends anyway, because a broker in optional mode lets every
 * client do everything. Thread-safe.
 */
public final class PlaintextBrokerAllowList {
    private static final long VALIDITY_MS = 10_000;

    private final Clock clock;
    private final Map<Integer, Long> optionalUntilMs = new ConcurrentHashMap<>();
    private final AtomicBoolean hasRefused = new AtomicBoolean(true);

    public PlaintextBrokerAllowList(Clock clock) {
        this.clock = clock;
    }

    /**
     * Returns whether to poll the brokers for their modes: at startup, while any is admitted, and after a rejection. A
     * fully secured cluster does not poll.
     */
    public boolean shouldPoll() {
        return hasRefused.getAndSet(false) || !admitted().isEmpty();
    }

    public void record(int broker, boolean isOptional) {
        optionalUntilMs.put(broker, clock.nowMs() + (isOptional ? VALIDITY_MS : 0));
    }

    public boolean admits(int broker) {
        return trackRejection(admitted().contains(broker));
    }

    /** Returns whether any broker is admitted. Used for Raft, whose calls do not identify their sender. */
    public boolean admitsAny() {
        return trackRejection(!admitted().isEmpty());
    }

    public List<Integer> admitted() {
        long nowMs = clock.nowMs();
        return optionalUntilMs.entrySet().stream()
                .filter(heard -> nowMs < heard.getValue())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private boolean trackRejection(boolean isAdmitted) {
        if (!isAdmitted) {
            hasRefused.set(true);
        }
        return isAdmitted;
    }
}
