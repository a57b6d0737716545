package io.lograft.metadata.placement;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The rule that a broker gets no replicas beyond the {@code max.broker.partitions} that it has announced. A broker keeps
 * those that it has, and one that has announced nothing has no limit. Pure.
 */
public final class ReplicaLimit {
    private static final String KEY = ReplicationSettingTable.BROKER_PARTITIONS_MAX.key();

    private ReplicaLimit() {}

    /** Returns how many more replicas the broker may get. */
    public static int room(ClusterImage image, BrokerId broker) {
        return Math.max(0, limit(image, broker) - image.replicaCounts().of(broker));
    }

    private static int limit(ClusterImage image, BrokerId broker) {
        String announced = image.settings(SettingsOwner.broker(broker)).get(KEY);
        return announced == null ? Integer.MAX_VALUE : Integer.parseInt(announced.strip());
    }

    /** Returns the brokers that lack room for these new partitions, with the number of replicas that each would get. */
    static SortedMap<BrokerId, Integer> exceeded(ClusterImage image, List<List<BrokerId>> partitions) {
        SortedMap<BrokerId, Integer> added = new TreeMap<>();
        partitions.forEach(replicas -> replicas.forEach(broker -> added.merge(broker, 1, Integer::sum)));
        added.entrySet().removeIf(count -> count.getValue() <= room(image, count.getKey()));
        return added;
    }

    /** Returns a refusal if a broker lacks room for these new partitions of a topic. */
    public static Optional<MetadataCommandReply> refusal(
            ClusterImage image, String topic, List<List<BrokerId>> partitions) {
        return exceeded(image, partitions).entrySet().stream()
                .findFirst()
                .flatMap(count -> refusal(image, "topic " + topic, count.getKey(), count.getValue()));
    }

    /** Returns a refusal if the broker lacks room for so many more replicas. */
    public static Optional<MetadataCommandReply> refusal(
            ClusterImage image, String subject, BrokerId broker, int added) {
        if (added <= room(image, broker)) {
            return Optional.empty();
        }
        return Optional.of(MetadataCommandReply.refused(
                ErrorCode.POLICY_VIOLATION,
                subject + ": broker " + broker + " has "
                        + Amount.of(image.replicaCounts().of(broker), "replica")
                        + " and would get " + added + " more, but may have " + limit(image, broker) + " (limit " + KEY
                        + ", which by default grows with the heap); give it more heap, add brokers, or delete topics"));
    }
}
