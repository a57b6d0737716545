package io.lograft.broker.report;

import io.lograft.client.ClusterDescription;
import io.lograft.client.Operations;
import io.lograft.client.TopicDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Brokers, settings and partitions as the commands and the console show them. Pure. */
public final class ClusterJson {
    private ClusterJson() {}

    public static Map<String, Object> broker(ClusterDescription.Broker broker) {
        return Json.object(
                "brokerId",
                broker.id(),
                "host",
                broker.host(),
                "port",
                broker.port(),
                "rack",
                broker.rack().isEmpty() ? null : broker.rack(),
                "state",
                state(broker.isFenced(), broker.isDraining()),
                "offlineDirectories",
                broker.offlineDirectories(),
                "fullDirectories",
                broker.fullDirectories(),
                "voter",
                broker.isVoter(),
                "controller",
                broker.isController(),
                "replicaCount",
                broker.replicaCount(),
                "leaderCount",
                broker.leaderCount(),
                "brokerEpoch",
                broker.epoch());
    }

    /** The state of a broker, in one word. */
    public static String state(boolean isFenced, boolean isDraining) {
        return isFenced ? "fenced" : isDraining ? "draining" : "live";
    }

    public static List<Map<String, Object>> settings(List<Operations.Setting> settings) {
        return settings.stream()
                .map(setting ->
                        Json.object("name", setting.name(), "value", setting.value(), "source", setting.source()))
                .toList();
    }

    public static Map<String, Object> partition(TopicDescription topic, TopicDescription.Partition partition) {
        Optional<TopicDescription.Log> log = partition.log();
        Map<String, Object> document = Json.object(
                "partition", partition.number(),
                "leader", partition.leader(),
                "leaderEpoch", partition.leaderEpoch(),
                "partitionEpoch", partition.partitionEpoch(),
                "replicas", partition.replicas(),
                "isr", partition.isr(),
                "eligible", partition.eligible(),
                "logStart", log.map(TopicDescription.Log::logStart).orElse(null),
                "highWatermark", log.map(TopicDescription.Log::highWatermark).orElse(null),
                "lastStableOffset",
                        log.map(TopicDescription.Log::lastStableOffset).orElse(null),
                "logEnd", log.map(TopicDescription.Log::logEnd).orElse(null),
                "sizeBytes", log.map(TopicDescription.Log::sizeBytes).orElse(null),
                "lastUncleanEpoch", partition.lastUncleanEpoch() < 0 ? null : partition.lastUncleanEpoch(),
                "reassignment",
                        partition.reassignment().map(ClusterJson::reassignment).orElse(null),
                "state", state(topic, partition));
        log.flatMap(TopicDescription.Log::remote).ifPresent(remote -> {
            document.put("localStart", remote.localStart());
            document.put("remoteEnd", remote.end());
            document.put("remoteBytes", remote.sizeBytes());
        });
        return document;
    }

    private static Map<String, Object> reassignment(TopicDescription.Reassignment move) {
        return Json.object(
                "formerReplicas", move.formerReplicas(),
                "targetReplicas", move.targetReplicas(),
                "throttleBytesPerSecond", move.throttleBytesPerSecond());
    }

    /** True if the partition's leader has answered, and a transaction keeps readers from its high watermark. */
    public static boolean isHeldBack(TopicDescription.Partition partition) {
        return partition
                .log()
                .filter(log -> log.lastStableOffset() < log.highWatermark())
                .isPresent();
    }

    /** The health of a partition, and what has happened to it. */
    public static String state(TopicDescription topic, TopicDescription.Partition partition) {
        String health = partition.isOffline()
                ? "offline"
                : topic.isBelowMinimum(partition)
                        ? "below-minimum"
                        : partition.isUnderReplicated() ? "under-replicated" : "ok";
        String unclean = partition.lastUncleanEpoch() < 0 ? "" : ", unclean epoch " + partition.lastUncleanEpoch();
        String moving = partition
                .reassignment()
                .map(move -> ", moves to "
                        + move.targetReplicas().stream().map(String::valueOf).collect(Collectors.joining(",")))
                .orElse("");
        return health + unclean + moving;
    }
}
