package io.lograft.broker.report;

import io.lograft.client.ClusterDescription;
import io.lograft.client.TopicDescription;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The JSON form of brokers and partitions, for the CLI and the web console. Pure. */
public final class ClusterJson {
    public record Broker(
            int brokerId,
            String host,
            int port,
            Optional<String> rack,
            String state,
            int offlineDirectories,
            int fullDirectories,
            boolean voter,
            boolean controller,
            int replicaCount,
            int leaderCount,
            long brokerEpoch,
            List<Sickness> sicknesses) {}

    /** A verdict on a broker's health, and what to do about it. */
    public record Sickness(
            String kind,
            String stage,
            Optional<String> directoryId,
            String description,
            Instant sinceMs,
            Optional<String> next) {}

    /** A partition's state. The offsets and the size are empty while the leader does not respond. */
    public record Partition(
            int partition,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> eligible,
            List<Integer> doubtful,
            Optional<Long> logStart,
            Optional<Long> highWatermark,
            Optional<Long> lastStableOffset,
            Optional<Long> logEnd,
            Optional<Long> sizeBytes,
            Optional<Long> lastUncleanEpoch,
            Optional<TopicDescription.Reassignment> reassignment,
            String state,
            @Json.Flat Optional<Uploads> uploads) {}

    public record Uploads(long localStart, long remoteEnd, long remoteBytes, List<Long> offsetGaps) {}

    private ClusterJson() {}

    public static Broker broker(ClusterDescription.Broker broker) {
        return new Broker(
                broker.id(),
                broker.host(),
                broker.port(),
                SentinelOptionals.ifEmpty(broker.rack()),
                state(broker.isFenced(), broker.isDraining()),
                broker.offlineDirectories(),
                broker.fullDirectories(),
                broker.isVoter(),
                broker.isController(),
                broker.replicaCount(),
                broker.leaderCount(),
                broker.epoch(),
                broker.sicknesses().stream()
                        .map(one -> new Sickness(
                                one.kind(),
                                one.stage(),
                                SentinelOptionals.ifEmpty(one.directoryId()),
                                one.description(),
                                one.since(),
                                SentinelOptionals.ifEmpty(SickBrokerFindings.advice(one))))
                        .toList());
    }

    /** The state of a broker, in one word. */
    public static String state(boolean isFenced, boolean isDraining) {
        return isFenced ? "fenced" : isDraining ? "draining" : "live";
    }

    public static Partition partition(TopicDescription.Partition partition, List<Finding> findings) {
        Optional<TopicDescription.Log> log = partition.log();
        return new Partition(
                partition.number(),
                partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.replicas(),
                partition.isr(),
                partition.eligible(),
                partition.doubtful(),
                log.map(TopicDescription.Log::logStart),
                log.map(TopicDescription.Log::highWatermark),
                log.map(TopicDescription.Log::lastStableOffset),
                log.map(TopicDescription.Log::logEnd),
                log.map(TopicDescription.Log::sizeBytes),
                SentinelOptionals.ifNegative(partition.lastUncleanEpoch()),
                partition.reassignment(),
                state(partition, findings),
                log.flatMap(TopicDescription.Log::remote)
                        .map(remote -> new Uploads(
                                remote.localStart(),
                                remote.end(),
                                remote.sizeBytes(),
                                log.orElseThrow().gaps().bounds())));
    }

    /**
     * Returns whether the leader reports an open transaction that keeps the last stable offset below the high
     * watermark.
     */
    public static boolean isHeldBack(TopicDescription.Partition partition) {
        return partition
                .log()
                .filter(log -> log.lastStableOffset() < log.highWatermark())
                .isPresent();
    }

    /** Sums up a partition's findings, and says what has happened to it. */
    public static String state(TopicDescription.Partition partition, List<Finding> findings) {
        String health =
                PartitionStateWords.of(findings.stream().map(Finding::kind).toList());
        String unclean = partition.lastUncleanEpoch() < 0 || partition.isUncleanEpochLossless()
                ? ""
                : ", unclean epoch " + partition.lastUncleanEpoch();
        String moving = partition
                .reassignment()
                .map(move -> ", moves to "
                        + move.targetReplicas().stream().map(String::valueOf).collect(Collectors.joining(",")))
                .orElse("");
        return health + unclean + moving;
    }
}
