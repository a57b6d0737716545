package io.lograft.broker.usage;

import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MetricFamily;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The Prometheus metrics by user and client id, with a limit on the number of series. A client without its own series
 * is counted in a catch-all series for its user, or else in a catch-all series for all remaining users. So nothing is
 * lost, and no counter decreases.
 *
 * <p>Each new series costs Prometheus memory for hours. So a series is dropped only if it has long been idle or,
 * rarely, to make room for a much busier client. Guarded by the {@link ClientUsageTracker}.
 */
final class PerClientMetricSeries {
    static final int NAMED_MAX = 100;
    static final long REPLACEMENT_MS = 10_000;
    static final long IDLE_MS = 10 * 60_000;

    private static final int USERS_MAX = 100;
    private static final Name ALL_OTHERS = new Name(ClientUsageKey.OTHER, ClientUsageKey.OTHER);

    private record Name(String user, String clientId) {
        static Name of(ClientUsageKey key) {
            return new Name(key.user(), key.clientId());
        }
    }

    private static final class Totals {
        private ClientTrafficStats flow = ClientTrafficStats.NONE;
        private int connectionCount;
        private long usedMs;

        Totals(long nowMs) {
            usedMs = nowMs;
        }
    }

    private final Map<Name, Totals> named = new HashMap<>();
    private final Map<Name, Totals> others = new HashMap<>();
    private long replacedMs = Long.MIN_VALUE / 2;

    /**
     * Adds one sample.
     *
     * @param counted the amounts since the last sample
     * @param rated the rates, by which clients get a series
     */
    void add(Collection<ClientUsageTracker.Client> counted, Collection<ClientUsageTracker.Client> rated, long nowMs) {
        for (Map<Name, Totals> part : List.of(named, others)) {
            part.values().removeIf(totals -> nowMs - totals.usedMs > IDLE_MS);
            part.values().forEach(totals -> totals.connectionCount = 0);
        }
        nameBusiest(rated, nowMs);
        for (ClientUsageTracker.Client client : counted) {
            Totals totals = totalsOf(Name.of(client.key()), nowMs);
            totals.flow = totals.flow.plus(client.flow());
            totals.connectionCount += client.connectionCount();
            totals.usedMs = nowMs;
        }
    }

    private void nameBusiest(Collection<ClientUsageTracker.Client> rated, long nowMs) {
        Map<Name, Double> weights = new HashMap<>();
        rated.forEach(
                client -> weights.merge(Name.of(client.key()), client.flow().weight(), Double::sum));
        Comparator<Name> byWeight = Comparator.comparingDouble(name -> weights.getOrDefault(name, 0.0));
        List<Name> waiting = weights.keySet().stream()
                .filter(name -> !named.containsKey(name) && !name.clientId().equals(ClientUsageKey.OTHER))
                .sorted(byWeight.reversed())
                .toList();
        for (Name name : waiting) {
            if (named.size() == NAMED_MAX) {
                Name lightest = named.keySet().stream().min(byWeight).orElseThrow();
                boolean isMuchBusier = weights.get(name) > 2 * weights.getOrDefault(lightest, 0.0);
                if (!isMuchBusier || nowMs - replacedMs < REPLACEMENT_MS) {
                    return;
                }
                named.remove(lightest);
                replacedMs = nowMs;
            }
            named.put(name, new Totals(nowMs));
        }
    }

    private Totals totalsOf(Name name, long nowMs) {
        Totals own = named.get(name);
        if (own != null) {
            return own;
        }
        Name ofUser = new Name(name.user(), ClientUsageKey.OTHER);
        boolean hasRoom = others.containsKey(ofUser) || others.size() < USERS_MAX;
        return others.computeIfAbsent(hasRoom ? ofUser : ALL_OTHERS, first -> new Totals(nowMs));
    }

    String metrics() {
        MetricFamily requests = new MetricFamily(Metric.CLIENT_REQUESTS);
        MetricFamily received = new MetricFamily(Metric.CLIENT_RECEIVED);
        MetricFamily sent = new MetricFamily(Metric.CLIENT_SENT);
        MetricFamily throttled = new MetricFamily(Metric.CLIENT_THROTTLED);
        MetricFamily connections = new MetricFamily(Metric.CLIENT_CONNECTIONS);
        for (Map<Name, Totals> part : List.of(named, others)) {
            part.forEach((name, totals) -> {
                requests.add((long) totals.flow.requests(), name.user(), name.clientId());
                received.add((long) totals.flow.receivedBytes(), name.user(), name.clientId());
                sent.add((long) totals.flow.sentBytes(), name.user(), name.clientId());
                throttled.add(totals.flow.throttledMs() / 1_000, name.user(), name.clientId());
                connections.add(totals.connectionCount, name.user(), name.clientId());
            });
        }
        return requests.text() + received.text() + sent.text() + throttled.text() + connections.text();
    }
}
