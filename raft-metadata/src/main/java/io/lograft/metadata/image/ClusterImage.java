package io.lograft.metadata.image;

import io.lograft.access.AccessEntry;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.ClusterRecord;
import io.lograft.metadata.command.MetadataRecord.ProducerIdsRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.BrokerId;
import io.lograft.model.DeletionGate;
import io.lograft.model.DeletionHold;
import io.lograft.model.FlushMode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.pcollections.TreePMap;

/**
 * An immutable snapshot of all cluster metadata at one index of the metadata log, like Kafka's {@code MetadataImage}.
 * Any thread may read it. Two images are equal if their indexes and all their entities are.
 */
public final class ClusterImage {
    private static final ClusterImage EMPTY = new ClusterImage(
            0,
            new ClusterRecord("", 0, false, false),
            0,
            RemoteStorageImage.EMPTY,
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            MirrorsImage.NONE,
            new ReplicaCounts());

    private final long index;
    private final ClusterRecord cluster;
    private final long nextProducerId;
    private final RemoteStorageImage remote;
    private final TreePMap<BrokerId, BrokerImage> brokers;
    private final TreePMap<TopicId, TopicImage> topicsById;
    private final TreePMap<String, TopicId> topicIdsByName;
    private final TreePMap<SettingsOwner, SortedMap<String, String>> settings;
    private final TreePMap<String, AccessEntry> access;
    private final MirrorsImage mirrors;
    private final ReplicaCounts replicaCounts;

    ClusterImage(
            long index,
            ClusterRecord cluster,
            long nextProducerId,
            RemoteStorageImage remote,
            TreePMap<BrokerId, BrokerImage> brokers,
            TreePMap<TopicId, TopicImage> topicsById,
            TreePMap<String, TopicId> topicIdsByName,
            TreePMap<SettingsOwner, SortedMap<String, String>> settings,
            TreePMap<String, AccessEntry> access,
            MirrorsImage mirrors,
            ReplicaCounts replicaCounts) {
        this.index = index;
        this.cluster = cluster;
        this.nextProducerId = nextProducerId;
        this.remote = remote;
        this.brokers = brokers;
        this.topicsById = topicsById;
        this.topicIdsByName = topicIdsByName;
        this.settings = settings;
        this.access = access;
        this.mirrors = mirrors;
        this.replicaCounts = replicaCounts;
    }

    /** The image before the first entry of the log. */
    public static ClusterImage empty() {
        return EMPTY;
    }

    /**
     * The image after the log entry of that index, which led to these records (none, where it was refused).
     *
     * @throws IllegalStateException where a record does not fit (a partition of an unknown topic, say) or the index
     *     does not rise: the log or the store is corrupt, and the node must stop
     */
    public ClusterImage apply(long newIndex, List<MetadataRecord> records) {
        if (newIndex <= index) {
            throw new IllegalStateException("metadata index " + newIndex + " does not follow " + index);
        }
        ClusterImageBuilder batch =
                new ClusterImageBuilder(brokers, topicsById, topicIdsByName, settings, access, mirrors, replicaCounts);
        ClusterRecord identity = cluster;
        ProducerIdsRecord producerIds = new ProducerIdsRecord(nextProducerId);
        RemoteStorageImage stored = remote;
        for (MetadataRecord record : records) {
            switch (record) {
                case ClusterRecord changed -> identity = changed;
                case ProducerIdsRecord changed -> producerIds = changed;
                case MetadataRecord.RemoteLogRecord changed -> stored = stored.with(changed);
                case MetadataRecord.DeletedTopicRecord changed -> stored = stored.with(changed);
                case MetadataRecord.CopyRestoreRecord changed -> stored = stored.with(changed);
                case MetadataRecord.StoreMarkerRecord changed -> stored = stored.with(changed);
                case MetadataRecord.OriginRecord changed -> stored = stored.with(changed);
                case MetadataRecord.RemoveDeletedTopicRecord removed -> stored = stored.without(removed);
                case MetadataRecord.BrokerRecord changed -> batch.put(changed);
                case MetadataRecord.RemoveBrokerRecord removed -> batch.remove(removed);
                case MetadataRecord.TopicRecord changed -> batch.put(changed);
                case MetadataRecord.PartitionRecord changed -> batch.put(changed);
                case MetadataRecord.RemoveTopicRecord removed -> batch.remove(removed);
                case MetadataRecord.SettingsRecord changed -> batch.put(changed);
                case MetadataRecord.RemoveSettingsRecord removed -> batch.remove(removed);
                case MetadataRecord.AccessRecord changed -> batch.put(changed);
                case MetadataRecord.RemoveAccessRecord removed -> batch.remove(removed);
                case MetadataRecord.MirroringRecord changed -> batch.apply(changed);
            }
        }
        return batch.build(newIndex, identity, producerIds, stored);
    }

    /** Index of the last log entry that is in this image; 0 for none. */
    public long index() {
        return index;
    }

    /** Returns the cluster id, which is empty until the cluster is formed. */
    public String clusterId() {
        return cluster.clusterId();
    }

    /** The version of commands and records that are in use; 0 while the cluster is not formed. */
    public int metadataVersion() {
        return cluster.metadataVersion();
    }

    /**
     * Returns true if the cluster was created by a version that supports healing. In an upgraded cluster, healing must
     * be turned on.
     */
    public boolean healsByDefault() {
        return cluster.healsByDefault();
    }

    /** Returns the flush mode that applies where none is set. It is chosen when the cluster is founded, for ever. */
    public FlushMode defaultFlushMode() {
        return cluster.isQuorumByDefault() ? FlushMode.QUORUM : FlushMode.COMMIT;
    }

    public long nextProducerId() {
        return nextProducerId;
    }

    public RemoteStorageImage remote() {
        return remote;
    }

    /** All brokers that registered and were not forgotten since, by id. */
    public SortedMap<BrokerId, BrokerImage> brokers() {
        return brokers;
    }

    public Optional<BrokerImage> broker(BrokerId id) {
        return Optional.ofNullable(brokers.get(id));
    }

    /** The run-time settings of brokers or of a group; empty for none. */
    public SortedMap<String, String> settings(SettingsOwner owner) {
        return settings.getOrDefault(owner, Collections.emptySortedMap());
    }

    /** Returns the holds on the whole cluster. Whatever deletes asks this gate, or a partition's gate that includes it. */
    public DeletionGate deletionGate() {
        return areDeletionsPaused() ? DeletionGate.OPEN.with(DeletionHold.Reason.PAUSE) : DeletionGate.OPEN;
    }

    /** Returns true while records may name schema ids that the built-in registry lacks, so that it gives none. */
    public boolean areSchemaIdsPaused() {
        return dueSchemaIdJumps().orElse(0) > 0;
    }

    /**
     * Returns how many times the schema ids jump when their pause ends. It is 0 if an operator has ended the pause while
     * a mirror ran, and empty if there is no pause otherwise.
     */
    public Optional<Integer> dueSchemaIdJumps() {
        return Optional.ofNullable(
                        settings(SettingsOwner.ALL_BROKERS).get(OperationsSettingTable.SCHEMA_IDS_PAUSED.key()))
                .map(count -> Integer.valueOf(count.strip()));
    }

    /** Returns true while the cluster may delete only what a user asks for, as after a restore of the metadata. */
    public boolean areDeletionsPaused() {
        return Boolean.parseBoolean(
                settings(SettingsOwner.ALL_BROKERS).get(RetentionSettingTable.DELETIONS_PAUSED.key()));
    }

    /**
     * Returns true while the metadata may be older than the logs. Whatever could skip records or use an offset twice
     * waits then. Resuming the deletions ends that.
     */
    public boolean isUnconfirmed() {
        return areDeletionsPaused()
                && settings(SettingsOwner.ALL_BROKERS).containsKey(RetentionSettingTable.UNCONFIRMED_METADATA.key());
    }

    /** Returns the period in which a missing offset means the first record, unless there is none at this time. */
    public Optional<EarliestResetPeriod> earliestReset(long wallMs) {
        return Optional.ofNullable(settings(SettingsOwner.ALL_BROKERS).get(GroupSettingTable.EARLIEST_RESET.key()))
                .map(GroupSettingTable.EARLIEST_RESET.values()::parse)
                .filter(period -> !period.isOver(wallMs));
    }

    /** Returns the names of the topics for which a Kafka Streams application with this id waits. */
    public List<String> unconfirmedChangelogs(String application) {
        return topicIdsByName.tailMap(application + "-").keySet().stream()
                .takeWhile(name -> name.startsWith(application + "-"))
                .filter(name -> StreamsChangelogs.mayBelongTo(name, application))
                .filter(name -> StreamsChangelogs.isUnconfirmed(
                        topic(name).orElseThrow().configs()))
                .toList();
    }

    /** The rack that a broker has named; empty for none. */
    public String rack(BrokerId broker) {
        return settings(SettingsOwner.broker(broker)).getOrDefault(OperationsSettingTable.RACK.key(), "");
    }

    public ReplicaCounts replicaCounts() {
        return replicaCounts;
    }

    /** Returns true for a node with {@code process.roles=controller}, which gets no replicas. */
    public boolean isControllerOnly(BrokerId broker) {
        return NetworkSettingTable.CONTROLLER_ONLY.equals(
                settings(SettingsOwner.broker(broker)).get(NetworkSettingTable.ROLES.key()));
    }

    /** The registered brokers, live or not, whose role lets them hold replicas, in the order of their ids. */
    public List<BrokerImage> replicaBrokers() {
        return brokers().values().stream()
                .filter(broker -> !isControllerOnly(broker.id()))
                .toList();
    }

    /** Returns true if the cluster's metadata version allows the feature. */
    public boolean supports(Feature feature) {
        return feature.isSupportedAt(metadataVersion());
    }

    /** Returns true if this broker is the {@link #taskOwner}. */
    public boolean isTaskOwner(BrokerId broker) {
        return taskOwner().equals(Optional.of(broker));
    }

    /** Returns the broker that runs the cluster-wide tasks: of the healthiest live brokers, that with the lowest id. */
    public Optional<BrokerId> taskOwner() {
        return replicaBrokers().stream()
                .filter(BrokerImage::isLive)
                .min(Comparator.comparing((BrokerImage live) -> live.fitness(DirectoryId.UNASSIGNED))
                        .thenComparing(BrokerImage::id))
                .map(BrokerImage::id);
    }

    /**
     * Returns true if the topic has lost the records that were not uploaded, since this leader epoch. Either it was
     * later restored without them, or it is deleted and can only be restored without them.
     */
    public boolean isCutToUploadsSince(TopicId id, int leaderEpoch) {
        return topic(id)
                .map(topic -> topic.restoredEpoch() > leaderEpoch)
                .orElseGet(() -> remote.isRestorable(id)
                        && (!isRestorableWithoutLoss(id)
                                || remote.deletedTopics().get(id).topic().restoredEpoch() > leaderEpoch));
    }

    /**
     * Returns the marker that a broker with this {@code remote.storage.url} has to find. Until a topic uses remote storage,
     * the marker's writer may replace it under another URL, so that an operator can still correct the URL. Another broker may
     * do that only once the writer has left the cluster.
     */
    public Optional<MetadataRecord.StoreMarkerRecord> storeMarkerFor(BrokerId broker, String url) {
        return remote.marker()
                .filter(marker -> marker.url().equals(url)
                        || (!marker.writer().equals(broker)
                                && broker(marker.writer()).isPresent())
                        || !remote.logs().isEmpty()
                        || hostedTopics().stream()
                                .anyMatch(topic -> RemoteStorageSettingTable.REMOTE_STORAGE
                                        .ofTopic(topic.configs())
                                        .orElse(false)));
    }

    /** Returns true if restoring this deleted topic would bring back every acknowledged record. */
    public boolean isRestorableWithoutLoss(TopicId id) {
        return remote.isRestorable(id)
                && (topicsById.containsKey(id) || remote.deletedTopics().get(id).hasAllTails());
    }

    /** Returns the owners that have dynamic settings. */
    public Collection<SettingsOwner> settingsOwners() {
        return settings.keySet();
    }

    /** Returns true only if no dynamic setting changed between the two images. Takes constant time. */
    @SuppressWarnings("ReferenceEquality")
    public boolean sharesSettingsWith(ClusterImage other) {
        return settings == other.settings;
    }

    /** Returns the users, ACLs and quotas, by key. */
    public SortedMap<String, AccessEntry> access() {
        return access;
    }

    /** Returns true if no access entry changed between the two images. Takes constant time. */
    @SuppressWarnings("ReferenceEquality")
    public boolean sharesAccessWith(ClusterImage other) {
        return access == other.access || (access.isEmpty() && other.access.isEmpty());
    }

    public MirrorsImage mirrors() {
        return mirrors;
    }

    /** The topics that clients see, ordered by id. */
    public Collection<TopicImage> topics() {
        return sealedTopicCount() == 0
                ? hostedTopics()
                : hostedTopics().stream().filter(topic -> !topic.isSealed()).toList();
    }

    /** The topics that have replicas, ordered by id. These include the {@linkplain SealedNames sealed} ones. */
    public Collection<TopicImage> hostedTopics() {
        return topicsById.values();
    }

    public Optional<TopicImage> hostedTopic(TopicId id) {
        return Optional.ofNullable(topicsById.get(id));
    }

    /** Finds a sealed topic only by its sealed name. */
    public Optional<TopicImage> hostedTopic(String name) {
        return SealedNames.isSealed(name)
                ? hostedTopics().stream()
                        .filter(topic -> topic.name().equals(name))
                        .findFirst()
                : topic(name);
    }

    public int sealedTopicCount() {
        return topicsById.size() - topicIdsByName.size();
    }

    public Optional<PartitionImage> hostedPartition(PartitionId id) {
        return hostedTopic(id.topic()).flatMap(topic -> topic.partition(id.partition()));
    }

    /** Ids of all topics, ordered by name. */
    public SortedMap<String, TopicId> topicIdsByName() {
        return topicIdsByName;
    }

    public Optional<TopicImage> topic(TopicId id) {
        return hostedTopic(id).filter(topic -> !topic.isSealed());
    }

    public Optional<TopicImage> topic(String name) {
        return Optional.ofNullable(topicIdsByName.get(name)).map(topicsById::get);
    }

    public Optional<PartitionImage> partition(PartitionId id) {
        return topic(id.topic()).flatMap(topic -> topic.partition(id.partition()));
    }

    /** The offsets that a partition has skipped. None for one that does not exist. */
    public OffsetGaps gapsOf(PartitionId id) {
        return topic(id.topic())
                .map(topic -> topic.growth().gapsOf(id.partition()))
                .orElse(OffsetGaps.NONE);
    }

    /** The display name of a partition, such as orders-3; by the topic's id where the topic is not known any more. */
    public String nameOf(PartitionId id) {
        return hostedTopic(id.topic())
                .map(topic -> topic.name() + "-" + id.partition())
                .orElseGet(id::toString);
    }

    public int topicCount() {
        return topicIdsByName.size();
    }

    /** Number of partitions of all topics; walks over the topics. */
    public int partitionCount() {
        int count = 0;
        for (TopicImage topic : topics()) {
            count += topic.partitions().size();
        }
        return count;
    }

    /** Number of partitions whose in-sync set lacks a replica; walks over all partitions. */
    public int underReplicatedCount() {
        return count(PartitionImage::isUnderReplicated);
    }

    /** Number of partitions without a leader; walks over all partitions. */
    public int offlineCount() {
        return count(partition -> !partition.hasLeader());
    }

    /** Number of partitions that have a leader, but too few replicas in sync to commit; walks over all partitions. */
    public int belowMinimumCount() {
        return countInTopics(TopicImage::isBelowMinimum);
    }

    /** Number of partitions whose present leader was elected uncleanly; walks over all partitions. */
    public int uncleanCount() {
        return count(PartitionImage::isUnclean);
    }

    /** Returns the number of fenced brokers, excluding those that shut down cleanly and have no replica. */
    public long missedBrokerCount() {
        return brokers.values().stream()
                .filter(BrokerImage::fenced)
                .filter(broker -> !broker.draining() || count(partition -> partition.isReplica(broker.id())) > 0)
                .count();
    }

    private int count(Predicate<PartitionImage> condition) {
        return countInTopics((topic, partition) -> condition.test(partition));
    }

    /** Leaves out the topics of probes, whose troubles only the probe reports. */
    private int countInTopics(BiPredicate<TopicImage, PartitionImage> condition) {
        int count = 0;
        for (TopicImage topic : topics()) {
            for (PartitionImage partition : topic.partitions()) {
                count += condition.test(topic, partition) && !topic.isProbe() ? 1 : 0;
            }
        }
        return count;
    }

    /** The records that make this image from an empty one, in the order of their keys. */
    public List<MetadataRecord> toRecords() {
        List<MetadataRecord> records = new ArrayList<>();
        access.values().forEach(entry -> records.add(new MetadataRecord.AccessRecord(entry)));
        for (BrokerImage broker : brokers.values()) {
            records.add(broker.toRecord());
        }
        if (!clusterId().isEmpty()) {
            records.add(cluster);
        }
        records.addAll(mirrors.toRecords());
        if (nextProducerId != 0) {
            records.add(new ProducerIdsRecord(nextProducerId));
        }
        records.addAll(remote.toRecords());
        settings.forEach((owner, configs) -> records.add(new MetadataRecord.SettingsRecord(owner, configs)));
        for (TopicImage topic : hostedTopics()) {
            records.add(topic.toRecord());
            for (PartitionImage partition : topic.partitions()) {
                records.add(partition.toRecord(topic.id()));
            }
        }
        return records;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterImage that
                && index == that.index
                && cluster.equals(that.cluster)
                && nextProducerId == that.nextProducerId
                && remote.equals(that.remote)
                && brokers.equals(that.brokers)
                && topicsById.equals(that.topicsById)
                && settings.equals(that.settings)
                && mirrors.equals(that.mirrors)
                && access.equals(that.access);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(index) * 31 + cluster.hashCode();
    }

    /** A summary for logs. */
    @Override
    public String toString() {
        return "image " + index + " of cluster '" + clusterId() + "': " + brokers.size() + " brokers, " + topicCount()
                + " topics";
    }
}
