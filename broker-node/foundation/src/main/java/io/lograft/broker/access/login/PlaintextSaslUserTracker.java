package io.lograft.broker.access.login;

import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.concurrent.Clock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tracks the users who authenticate with SASL without TLS. A client stays listed for an hour after its last connection,
 * so that occasional jobs appear too. Thread-safe.
 */
public final class PlaintextSaslUserTracker {
    static final long RETENTION_MS = 3_600_000;

    /** The most disconnected clients to list. The broker's connection limit bounds the connected ones. */
    private static final int DISCONNECTED_MAX = 1_000;

    /** A user at one address, with the number of connections that are open now. */
    public record Entry(String user, String host, int connections) {}

    private record Key(String user, String host) {}

    private final Clock clock;
    private final Map<Key, Integer> open = new HashMap<>();
    private final Map<Key, Long> leftMs = new HashMap<>();

    PlaintextSaslUserTracker(Clock clock) {
        this.clock = clock;
    }

    /** Counts a connection. The caller runs the result once, when the connection has ended. */
    public synchronized Runnable enter(CallerIdentity who) {
        Key key = new Key(who.name(), who.host());
        open.merge(key, 1, Integer::sum);
        leftMs.remove(key);
        return () -> leave(key);
    }

    private synchronized void leave(Key key) {
        if (open.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1) == null) {
            if (leftMs.size() >= DISCONNECTED_MAX) {
                leftMs.entrySet().stream()
                        .min(Map.Entry.comparingByValue())
                        .ifPresent(oldest -> leftMs.remove(oldest.getKey()));
            }
            leftMs.put(key, clock.nowMs());
        }
    }

    /** Returns the entries, sorted by user and host. */
    public synchronized List<Entry> list() {
        long nowMs = clock.nowMs();
        leftMs.values().removeIf(ms -> ms <= nowMs - RETENTION_MS);
        return Stream.concat(open.keySet().stream(), leftMs.keySet().stream())
                .map(key -> new Entry(key.user(), key.host(), open.getOrDefault(key, 0)))
                .sorted(Comparator.comparing(Entry::user).thenComparing(Entry::host))
                .toList();
    }

    /** The open connections of a user, from all hosts. */
    public synchronized int connectionsOf(String user) {
        return open.entrySet().stream()
                .filter(each -> each.getKey().user().equals(user))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }
}
