package io.lograft.metadata.image;

import io.lograft.access.AccessEntry;
import io.lograft.metadata.command.MetadataRecord.AccessRecord;
import io.lograft.metadata.command.MetadataRecord.BrokerRecord;
import io.lograft.metadata.command.MetadataRecord.ClusterRecord;
import io.lograft.metadata.command.MetadataRecord.MirroringRecord;
import io.lograft.metadata.command.MetadataRecord.PartitionRecord;
import io.lograft.metadata.command.MetadataRecord.ProducerIdsRecord;
import io.lograft.metadata.command.MetadataRecord.RemoveAccessRecord;
import io.lograft.metadata.command.MetadataRecord.RemoveBrokerRecord;
import io.lograft.metadata.command.MetadataRecord.RemoveSettingsRecord;
import io.lograft.metadata.command.MetadataRecord.RemoveTopicRecord;
import io.lograft.metadata.command.MetadataRecord.SettingsRecord;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.model.BrokerId;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.pcollections.TreePMap;

/**
 * Builds the next {@link ClusterImage} from the records of one log entry. It copies a topic's partition list only once,
 * however many of its partitions change. Used by one thread, for one image.
 */
final class ClusterImageBuilder {
    private TreePMap<BrokerId, BrokerImage> brokers;
    private TreePMap<TopicId, TopicImage> topicsById;
    private TreePMap<String, TopicId> topicIdsByName;
    private TreePMap<SettingsOwner, SortedMap<String, String>> settings;
    private TreePMap<String, AccessEntry> access;
    private MirrorsImage mirrors;
    private final ReplicaCounts replicaCounts;
    private final Map<TopicId, List<PartitionImage>> changedPartitions = new TreeMap<>();

    ClusterImageBuilder(
            TreePMap<BrokerId, BrokerImage> brokers,
            TreePMap<TopicId, TopicImage> topicsById,
            TreePMap<String, TopicId> topicIdsByName,
            TreePMap<SettingsOwner, SortedMap<String, String>> settings,
            TreePMap<String, AccessEntry> access,
            MirrorsImage mirrors,
            ReplicaCounts replicaCounts) {
        this.brokers = brokers;
        this.topicsById = topicsById;
        this.topicIdsByName = topicIdsByName;
        this.settings = settings;
        this.access = access;
        this.mirrors = mirrors;
        this.replicaCounts = new ReplicaCounts(replicaCounts);
    }

    void put(BrokerRecord record) {
        brokers = brokers.plus(record.id(), BrokerImage.of(record));
    }

    void remove(RemoveBrokerRecord record) {
        check(brokers.containsKey(record.id()), () -> "no broker for " + record);
        brokers = brokers.minus(record.id());
    }

    void put(SettingsRecord record) {
        settings = settings.plus(record.owner(), record.configs());
    }

    void remove(RemoveSettingsRecord record) {
        check(settings.containsKey(record.owner()), () -> "no settings for " + record);
        settings = settings.minus(record.owner());
    }

    void put(AccessRecord record) {
        access = access.plus(record.key(), record.entry());
    }

    void remove(RemoveAccessRecord record) {
        check(access.containsKey(record.key()), () -> "no entry for " + record);
        access = access.minus(record.key());
    }

    void apply(MirroringRecord record) {
        mirrors = mirrors.apply(record);
    }

    void put(TopicRecord record) {
        TopicImage present = topicsById.get(record.id());
        if (present != null && !present.name().equals(record.name())) {
            check(
                    present.isSealed() != SealedNames.isSealed(record.name())
                            || record.growth().incarnation() > present.incarnation(),
                    () -> "topic renamed by " + record);
            topicIdsByName = topicIdsByName.minus(present.name());
        }
        TopicId holder = topicIdsByName.get(record.name());
        check(holder == null || holder.equals(record.id()), () -> "name taken by topic " + holder + ": " + record);
        List<PartitionImage> partitions = present == null ? List.of() : present.partitions();
        topicsById = topicsById.plus(record.id(), TopicImage.of(record, partitions));
        if (!SealedNames.isSealed(record.name())) {
            topicIdsByName = topicIdsByName.plus(record.name(), record.id());
        }
    }

    void put(PartitionRecord record) {
        TopicImage topic = topicsById.get(record.id().topic());
        check(topic != null, () -> "no topic for " + record);
        List<PartitionImage> partitions =
                changedPartitions.computeIfAbsent(topic.id(), id -> new ArrayList<>(topic.partitions()));
        int number = record.id().partition();
        check(number <= partitions.size(), () -> "partition leaves a gap after " + partitions.size() + ": " + record);
        if (number == partitions.size()) {
            partitions.add(PartitionImage.of(record));
        } else {
            replicaCounts.add(partitions.set(number, PartitionImage.of(record)), -1);
        }
        replicaCounts.add(partitions.get(number), 1);
    }

    void remove(RemoveTopicRecord record) {
        TopicImage topic = topicsById.get(record.id());
        check(topic != null, () -> "no topic for " + record);
        changedPartitions
                .getOrDefault(record.id(), topic.partitions())
                .forEach(partition -> replicaCounts.add(partition, -1));
        changedPartitions.remove(record.id());
        topicsById = topicsById.minus(record.id());
        topicIdsByName = topicIdsByName.minus(topic.name());
    }

    ClusterImage build(long index, ClusterRecord cluster, ProducerIdsRecord producerIds, RemoteStorageImage remote) {
        for (Map.Entry<TopicId, List<PartitionImage>> changed : changedPartitions.entrySet()) {
            TopicImage topic = topicsById.get(changed.getKey());
            topicsById =
                    topicsById.plus(topic.id(), topic.withPartitions(Collections.unmodifiableList(changed.getValue())));
        }
        return new ClusterImage(
                index,
                cluster,
                producerIds.nextProducerId(),
                remote,
                brokers,
                topicsById,
                topicIdsByName,
                settings,
                access,
                mirrors,
                replicaCounts);
    }

    /** The text is made only for a violation: an entry of the log may change thousands of partitions. */
    private static void check(boolean condition, Supplier<String> violation) {
        if (!condition) {
            throw new IllegalStateException("metadata record does not fit: " + violation.get());
        }
    }
}
