package io.lograft.broker.access;

import io.lograft.broker.concurrent.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Which brokers may call this one without TLS although it requires it: those that have said of late, asked over TLS,
 * that their mode is optional. Such a broker lets every client do everything anyway, and without this the last rolling
 * restart would split the cluster. Safe for use by several threads.
 */
public final class PlaintextPeers {
    private static final long BELIEVED_MS = 10_000;

    private final Clock clock;
    private final Map<Integer, Long> optionalUntilMs = new ConcurrentHashMap<>();
    private final AtomicBoolean hasRefused = new AtomicBoolean(true);

    public PlaintextPeers(Clock clock) {
        this.clock = clock;
    }

    /** True at the start, while a broker is admitted, and after one was not; a secure cluster asks nothing. */
    public boolean shouldAsk() {
        return hasRefused.getAndSet(false) || !admitted().isEmpty();
    }

    public void record(int broker, boolean isOptional) {
        optionalUntilMs.put(broker, clock.nowMs() + (isOptional ? BELIEVED_MS : 0));
    }

    public boolean admits(int broker) {
        return noting(admitted().contains(broker));
    }

    /** For Raft, whose calls do not say whose they are. */
    public boolean admitsAny() {
        return noting(!admitted().isEmpty());
    }

    public List<Integer> admitted() {
        long nowMs = clock.nowMs();
        return optionalUntilMs.entrySet().stream()
                .filter(heard -> nowMs < heard.getValue())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private boolean noting(boolean isAdmitted) {
        if (!isAdmitted) {
            hasRefused.set(true);
        }
        return isAdmitted;
    }
}
