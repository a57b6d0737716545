package io.lograft.metadata.image;

import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.ProbeTopicNames;
import io.lograft.model.ReplacedNames;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The immutable metadata of a topic and its partitions, which are indexed by partition number. It also records whether
 * the topic was restored from a backup, because a restore may lose records.
 *
 * @param minInsyncReplicas the effective value: the topic's own in {@code configs}, or else the cluster's default
 * @param flushMode the effective value, likewise
 * @param configs the topic's own settings
 * @param restoredEpoch the leader epoch at which the partitions resumed after the last restore that may have lost
 *     records; 0 if there was none
 * @param restoredMs when this cluster last restored the topic after a deletion; 0 if it never has, or if that restore
 *     lost no records
 */
public record TopicImage(
        TopicId id,
        String name,
        int minInsyncReplicas,
        FlushMode flushMode,
        SortedMap<String, String> configs,
        boolean internal,
        TopicGrowth growth,
        int restoredEpoch,
        long restoredMs,
        List<PartitionImage> partitions) {

    static TopicImage of(TopicRecord record, List<PartitionImage> partitions) {
        return new TopicImage(
                record.id(),
                record.name(),
                record.minInsyncReplicas(),
                record.flushMode(),
                record.configs(),
                record.internal(),
                record.growth(),
                record.restoredEpoch(),
                record.restoredMs(),
                partitions);
    }

    public TopicRecord toRecord() {
        return new TopicRecord(
                id, name, minInsyncReplicas, flushMode, configs, internal, growth, restoredEpoch, restoredMs);
    }

    /**
     * Returns true if the topic is deleted, but keeps its replicas until its last records are in remote storage. See
     * {@link SealedNames}.
     */
    public boolean isSealed() {
        return SealedNames.isSealed(name);
    }

    /** Returns how often the topic was restored after a deletion, or renamed. */
    public int incarnation() {
        return growth.incarnation();
    }

    public TopicImage withGrowth(TopicGrowth changed) {
        return new TopicImage(
                id,
                name,
                minInsyncReplicas,
                flushMode,
                configs,
                internal,
                changed,
                restoredEpoch,
                restoredMs,
                partitions);
    }

    /** Returns a copy of the topic's own settings, with the effective minimum ISR and flush mode added. */
    public SortedMap<String, String> ownSettings() {
        SortedMap<String, String> own = new TreeMap<>(configs);
        own.put(TopicSettingTable.MIN_INSYNC_REPLICAS.topicKey(), Integer.toString(minInsyncReplicas));
        own.put(TopicSettingTable.FLUSH_MODE.topicKey(), flushMode.name().toLowerCase(Locale.ROOT));
        return own;
    }

    /** The partition of that number; empty where there is none. */
    public Optional<PartitionImage> partition(int number) {
        return number >= 0 && number < partitions.size() ? Optional.of(partitions.get(number)) : Optional.empty();
    }

    /**
     * Returns the ISR size needed to commit. Replicas that a reassignment is adding do not raise it, because they must
     * not block writes while they catch up.
     */
    public int effectiveMinIsr(PartitionImage partition) {
        return effectiveMinIsr(partition.formerReplicaCount());
    }

    /** Returns {@code min.insync.replicas}, capped at this replica count. */
    public int effectiveMinIsr(int replicaCount) {
        return Math.min(minInsyncReplicas, replicaCount);
    }

    /** Returns true if the partition has a leader, but cannot commit because its ISR is smaller than the minimum. */
    public boolean isBelowMinimum(PartitionImage partition) {
        return partition.hasLeader() && partition.isr().size() < effectiveMinIsr(partition);
    }

    /** Returns the number of replicas of the first partition, after any ongoing reassignment. */
    public int replicationFactor() {
        return partitions.isEmpty() ? 0 : partitions.get(0).wantedReplicaCount();
    }

    TopicImage withPartitions(List<PartitionImage> changed) {
        return new TopicImage(
                id, name, minInsyncReplicas, flushMode, configs, internal, growth, restoredEpoch, restoredMs, changed);
    }

    /** The internal topic that this is; empty for a user's topic, even if it has the name of one. */
    public Optional<InternalTopic> internalTopic() {
        return InternalTopic.of(name(), internal());
    }

    /** Returns true for the temporary topic of {@code cluster health --probe}, which clients write and brokers delete. */
    public boolean isProbe() {
        return internal && name.startsWith(ProbeTopicNames.PREFIX);
    }

    /**
     * Returns false for a topic that only its own name reaches. Kafka's clients and mirrors match their patterns against the list
     * of all topics, so that list leaves it out.
     */
    public boolean isListedForPatterns() {
        return !isProbe() && !ReplacedNames.isReplaced(name);
    }
}
