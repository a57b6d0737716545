package io.lograft.broker.balance;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the controller's replica balancer has observed since this controller was elected: the brokers' load reports and
 * availability, the partitions' average traffic, and recent replica moves.
 *
 * <p>Losing these observations is safe. A new controller starts without any, which only delays optional moves, such as
 * those that even out load.
 */
final class BalancerObservations {
    /** Load is evened out by its average over about this time, and only once it was watched for as long. */
    static final long AVERAGE_MS = 30 * 60_000;

    /** A partition that has moved is not moved for balance again within this time. */
    static final long COOLDOWN_MS = 60 * 60_000;

    private final long beganMs;
    private final Map<BrokerId, BrokerLoadReport> reports = new HashMap<>();
    private final Map<BrokerId, Long> reportedMs = new HashMap<>();
    private final Map<PartitionId, BrokerLoadReport.Rates> averages = new HashMap<>();
    private final Map<BrokerId, Presence> presences = new HashMap<>();
    private final Map<PartitionId, Long> movedMs = new HashMap<>();
    private final Set<DirectoryId> relieved = new HashSet<>();
    private boolean isRebalancing;
    private long outageMs = Long.MIN_VALUE;

    /** A broker has been available under one registration since that time, or unavailable. */
    private record Presence(boolean isAvailable, long epoch, long sinceMs) {}

    BalancerObservations(long nowMs) {
        beganMs = nowMs;
    }

    long beganMs() {
        return beganMs;
    }

    void reported(BrokerId broker, BrokerLoadReport report, long nowMs) {
        reports.put(broker, report);
        Long beforeMs = reportedMs.put(broker, nowMs);
        double passedMs = beforeMs == null ? 0 : Math.max(0, nowMs - beforeMs);
        // At first this is a plain mean, so that the first report does not weigh for the rest of the half hour.
        double weight = Math.min(1, passedMs / Math.clamp(nowMs - beganMs, 1, AVERAGE_MS));
        report.rates()
                .forEach((partition, rates) -> averages.merge(
                        partition,
                        rates,
                        (average, now) -> new BrokerLoadReport.Rates(
                                average.written() + weight * (now.written() - average.written()),
                                average.read() + weight * (now.read() - average.read()))));
    }

    /** Updates the brokers' availability, and drops entries for removed brokers, deleted topics and old moves. */
    void observe(ClusterImage image, long nowMs) {
        Stream.of(reports, reportedMs, presences)
                .forEach(known -> known.keySet().retainAll(image.brokers().keySet()));
        averages.keySet()
                .removeIf(partition -> image.hostedTopic(partition.topic()).isEmpty());
        movedMs.values().removeIf(timeMs -> timeMs <= nowMs - COOLDOWN_MS);
        for (BrokerImage broker : image.brokers().values()) {
            Presence before = presences.get(broker.id());
            if (before == null
                    || before.isAvailable() != broker.isAvailable()
                    || (broker.isAvailable() && before.epoch() != broker.epoch())) {
                presences.put(broker.id(), new Presence(broker.isAvailable(), broker.epoch(), nowMs));
            }
        }
    }

    BrokerLoadReport report(BrokerId broker) {
        return reports.getOrDefault(broker, BrokerLoadReport.NONE);
    }

    BrokerLoadReport.Rates averageRates(PartitionId partition) {
        return averages.getOrDefault(partition, BrokerLoadReport.Rates.NONE);
    }

    /** Since when the broker has been available, or has not been. */
    long unchangedSinceMs(BrokerId broker) {
        Presence presence = presences.get(broker);
        return presence == null ? beganMs : presence.sinceMs();
    }

    void sawOutage(long nowMs) {
        outageMs = nowMs;
    }

    /** When a round last found a {@link NetworkOutageDetector}; far in the past if none has. */
    long outageMs() {
        return outageMs;
    }

    void moved(PartitionId partition, long nowMs) {
        movedMs.put(partition, nowMs);
    }

    boolean isInCooldown(PartitionId partition) {
        return movedMs.containsKey(partition);
    }

    /** The directories that have passed the upper limit, and are not below the lower one yet. The caller changes it. */
    Set<DirectoryId> relieved() {
        return relieved;
    }

    /**
     * Returns true from when the balancer finds the brokers' load uneven until it cannot even the load out any further.
     */
    boolean isRebalancing() {
        return isRebalancing;
    }

    void beginRebalance() {
        isRebalancing = true;
    }

    void endRebalance() {
        isRebalancing = false;
    }
}
