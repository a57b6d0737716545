package io.lograft.metadata.codec;

import static io.lograft.metadata.codec.MetadataFieldCodec.topicId;
import static io.lograft.metadata.codec.MetadataFieldCodec.uuid;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MissingLog;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.StoredRecord;
import io.lograft.wire.AccessItems;
import java.util.Optional;

/**
 * Converts a {@link MetadataRecord} to and from the protobuf form used by the metadata store and the controller's
 * stream of changes. Thread-safe.
 */
public final class MetadataRecordCodec {
    private MetadataRecordCodec() {}

    public static byte[] toBytes(MetadataRecord record) {
        return toProto(record).toByteArray();
    }

    /** Throws {@link UnknownMetadataFormatException} unless the input is a record that this version knows. */
    public static MetadataRecord fromBytes(byte[] bytes) {
        try {
            return fromProto(StoredRecord.parseFrom(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new UnknownMetadataFormatException(bytes.length + " bytes that are not a record", e);
        }
    }

    /** Converts the record to its protobuf message. */
    public static StoredRecord toProto(MetadataRecord record) {
        StoredRecord.Builder stored = StoredRecord.newBuilder();
        switch (record) {
            case MetadataRecord.ClusterRecord cluster ->
                stored.getClusterBuilder()
                        .setClusterId(cluster.clusterId())
                        .setMetadataVersion(cluster.metadataVersion())
                        .setHealsByDefault(cluster.healsByDefault())
                        .setQuorumByDefault(cluster.isQuorumByDefault());
            case MetadataRecord.ProducerIdsRecord ids ->
                stored.getProducerIdsBuilder().setNextProducerId(ids.nextProducerId());
            case MetadataRecord.BrokerRecord broker -> stored.setBroker(broker(broker));
            case MetadataRecord.RemoveBrokerRecord removed ->
                stored.getRemoveBrokerBuilder().setBrokerId(removed.id().value());
            case MetadataRecord.SettingsRecord settings -> stored.setSettings(DynamicSettingsCodec.toProto(settings));
            case MetadataRecord.RemoveSettingsRecord removed ->
                stored.setRemoveSettings(DynamicSettingsCodec.toProto(removed));
            case MetadataRecord.AccessRecord access -> stored.setAccess(AccessItems.item(access.entry()));
            case MetadataRecord.RemoveAccessRecord removed -> stored.setRemoveAccess(AccessItems.item(removed.entry()));
            case MetadataRecord.MirroringRecord mirroring -> MirrorMetadataCodec.write(mirroring, stored);
            case MetadataRecord.RemoteLogRecord log -> stored.setRemoteLog(RemoteLogMetadataCodec.toProto(log));
            case MetadataRecord.DeletedTopicRecord deleted ->
                stored.setDeletedTopic(RemoteLogMetadataCodec.toProto(deleted));
            case MetadataRecord.CopyRestoreRecord restore ->
                stored.setCopyRestore(RestoreCommandCodec.toProto(restore));
            case MetadataRecord.StoreMarkerRecord marker ->
                stored.setStoreMarker(RemoteLogMetadataCodec.toProto(marker));
            case MetadataRecord.OriginRecord origin -> stored.setOrigin(RestoreCommandCodec.toProto(origin));
            case MetadataRecord.RemoveDeletedTopicRecord removed ->
                stored.getRemoveDeletedTopicBuilder()
                        .setTopicId(MetadataFieldCodec.bytes(removed.id()))
                        .setPartitionCount(removed.partitionCount());
            case MetadataRecord.TopicRecord topic -> stored.setTopic(topic(topic));
            case MetadataRecord.PartitionRecord partition -> stored.setPartition(partition(partition));
            case MetadataRecord.RemoveTopicRecord removed ->
                stored.getRemoveTopicBuilder()
                        .setTopicId(MetadataFieldCodec.bytes(removed.id()))
                        .setPartitionCount(removed.partitionCount());
        }
        return stored.build();
    }

    /** Throws {@link UnknownMetadataFormatException} unless the input is a record that this version knows. */
    public static MetadataRecord fromProto(StoredRecord stored) {
        MetadataFieldCodec.requireKnown("record " + stored.getRecordCase(), stored);
        for (Object value : stored.getAllFields().values()) {
            MetadataFieldCodec.requireKnown("record " + stored.getRecordCase(), (Message) value);
        }
        try {
            return decode(stored);
        } catch (IllegalArgumentException e) {
            throw new UnknownMetadataFormatException(
                    "impossible value in record " + stored.getRecordCase() + ": " + e.getMessage(), e);
        }
    }

    private static MetadataRecord decode(StoredRecord stored) {
        return switch (stored.getRecordCase()) {
            case CLUSTER ->
                new MetadataRecord.ClusterRecord(
                        stored.getCluster().getClusterId(),
                        stored.getCluster().getMetadataVersion(),
                        stored.getCluster().getHealsByDefault(),
                        stored.getCluster().getQuorumByDefault());
            case PRODUCER_IDS ->
                new MetadataRecord.ProducerIdsRecord(stored.getProducerIds().getNextProducerId());
            case BROKER -> broker(stored.getBroker());
            case TOPIC -> topic(stored.getTopic());
            case PARTITION -> partition(stored.getPartition());
            case REMOVE_TOPIC ->
                new MetadataRecord.RemoveTopicRecord(
                        topicId(stored.getRemoveTopic().getTopicId()),
                        stored.getRemoveTopic().getPartitionCount());
            case REMOTE_LOG -> RemoteLogMetadataCodec.fromProto(stored.getRemoteLog());
            case DELETED_TOPIC -> RemoteLogMetadataCodec.fromProto(stored.getDeletedTopic());
            case COPY_RESTORE -> RestoreCommandCodec.fromProto(stored.getCopyRestore());
            case STORE_MARKER -> RemoteLogMetadataCodec.fromProto(stored.getStoreMarker());
            case ORIGIN -> RestoreCommandCodec.fromProto(stored.getOrigin());
            case REMOVE_DELETED_TOPIC ->
                new MetadataRecord.RemoveDeletedTopicRecord(
                        topicId(stored.getRemoveDeletedTopic().getTopicId()),
                        stored.getRemoveDeletedTopic().getPartitionCount());
            case REMOVE_BROKER ->
                new MetadataRecord.RemoveBrokerRecord(
                        new BrokerId(stored.getRemoveBroker().getBrokerId()));
            case SETTINGS -> DynamicSettingsCodec.fromProto(stored.getSettings());
            case REMOVE_SETTINGS -> DynamicSettingsCodec.fromProto(stored.getRemoveSettings());
            case ACCESS -> new MetadataRecord.AccessRecord(AccessItems.entry(stored.getAccess()));
            case REMOVE_ACCESS -> new MetadataRecord.RemoveAccessRecord(AccessItems.entry(stored.getRemoveAccess()));
            case MIRROR -> new MetadataRecord.MirrorRecord(MirrorMetadataCodec.mirror(stored.getMirror()));
            case MIRROR_PROGRESS ->
                new MetadataRecord.MirrorProgressRecord(MirrorMetadataCodec.progress(stored.getMirrorProgress()));
            case REMOVE_MIRROR ->
                new MetadataRecord.RemoveMirrorRecord(stored.getRemoveMirror().getName());
            case TOPIC_LINK -> new MetadataRecord.LinkRecord(MirrorMetadataCodec.link(stored.getTopicLink()));
            case REMOVE_TOPIC_LINK ->
                new MetadataRecord.RemoveLinkRecord(
                        topicId(stored.getRemoveTopicLink().getTopicId()));
            case RECORD_NOT_SET -> throw new UnknownMetadataFormatException("a record that names nothing");
        };
    }

    private static StoredRecord.Broker broker(MetadataRecord.BrokerRecord broker) {
        StoredRecord.Broker.Builder stored = StoredRecord.Broker.newBuilder()
                .setBrokerId(broker.id().value())
                .setEpoch(broker.epoch())
                .setIncarnation(MetadataFieldCodec.bytes(broker.incarnation()))
                .setAddress(MetadataFieldCodec.address(broker.address()))
                .addAllDirectories(
                        MetadataFieldCodec.directoryBytes(broker.directories().usable()))
                .addAllFullDirectories(
                        MetadataFieldCodec.directoryBytes(broker.directories().full()))
                .addAllOfflineDirectories(broker.directories().offline().stream()
                        .map(MetadataRecordCodec::offline)
                        .toList())
                .setFenced(broker.fenced())
                .setDraining(broker.draining())
                .setLastUnfencedEpoch(broker.lastUnfencedEpoch())
                .addAllKafkaAddresses(broker.kafkaAddresses().stream()
                        .map(MetadataFieldCodec::address)
                        .toList());
        // Earlier builds refuse a field that they do not know, even an empty one.
        if (!broker.healing().equals(HealingState.NONE)) {
            stored.setHealing(HealingMetadataCodec.toProto(broker.healing()));
        }
        return stored.build();
    }

    private static MetadataRecord.BrokerRecord broker(StoredRecord.Broker stored) {
        return new MetadataRecord.BrokerRecord(
                new BrokerId(stored.getBrokerId()),
                stored.getEpoch(),
                uuid(stored.getIncarnation()),
                MetadataFieldCodec.address(stored.getAddress()),
                new BrokerDirectories(
                        MetadataFieldCodec.directoryIds(stored.getDirectoriesList()),
                        MetadataFieldCodec.directoryIds(stored.getFullDirectoriesList()),
                        stored.getOfflineDirectoriesList().stream()
                                .map(MetadataRecordCodec::offline)
                                .toList()),
                stored.getFenced(),
                stored.getDraining(),
                stored.getLastUnfencedEpoch(),
                stored.getKafkaAddressesList().stream()
                        .map(MetadataFieldCodec::address)
                        .toList(),
                HealingMetadataCodec.fromProto(stored.getHealing()));
    }

    private static StoredRecord.OfflineDirectory offline(BrokerDirectories.Offline directory) {
        return StoredRecord.OfflineDirectory.newBuilder()
                .setDirectory(MetadataFieldCodec.bytes(directory.id()))
                .setLastUnfencedEpoch(directory.lastUnfencedEpoch())
                .setIsRemoved(directory.isRemoved())
                .build();
    }

    private static BrokerDirectories.Offline offline(StoredRecord.OfflineDirectory stored) {
        MetadataFieldCodec.requireKnown("record BROKER", stored);
        return new BrokerDirectories.Offline(
                MetadataFieldCodec.directoryId(stored.getDirectory()),
                stored.getLastUnfencedEpoch(),
                stored.getIsRemoved());
    }

    static StoredRecord.Topic topic(MetadataRecord.TopicRecord topic) {
        return StoredRecord.Topic.newBuilder()
                .setTopicId(MetadataFieldCodec.bytes(topic.id()))
                .setName(topic.name())
                .setMinInsyncReplicas(topic.minInsyncReplicas())
                .setFlushMode(MetadataFieldCodec.flushMode(topic.flushMode()))
                .addAllConfigs(MetadataFieldCodec.configs(topic.configs()))
                .setInternal(topic.internal())
                .setWantedReplicaCount(topic.growth().wantedReplicaCount())
                .addAllAdditions(TopicCreationCodec.additions(topic.growth()))
                .setRestoredEpoch(topic.restoredEpoch())
                .addAllOffsetGaps(TopicCreationCodec.offsetGaps(topic.growth().offsetGaps()))
                .addAllRenamedEpochs(topic.growth().renamedEpochs())
                .setIncarnation(topic.growth().incarnation())
                .setLosslessEpoch(topic.growth().losslessEpoch())
                .setRestoredMs(topic.restoredMs())
                .setResumedMs(topic.growth().resumedMs())
                .build();
    }

    static MetadataRecord.TopicRecord topic(StoredRecord.Topic stored) {
        return new MetadataRecord.TopicRecord(
                topicId(stored.getTopicId()),
                stored.getName(),
                stored.getMinInsyncReplicas(),
                MetadataFieldCodec.flushMode(stored.getFlushMode()),
                MetadataFieldCodec.configs(stored.getConfigsList()),
                stored.getInternal(),
                TopicCreationCodec.growth(stored),
                stored.getRestoredEpoch(),
                stored.getRestoredMs());
    }

    private static StoredRecord.Partition partition(MetadataRecord.PartitionRecord partition) {
        StoredRecord.Partition.Builder stored = StoredRecord.Partition.newBuilder()
                .setTopicId(MetadataFieldCodec.bytes(partition.id().topic()))
                .setPartition(partition.id().partition())
                .addAllIsr(MetadataFieldCodec.idNumbers(partition.isr()))
                .addAllEligible(MetadataFieldCodec.idNumbers(partition.eligible()))
                .setLeader(partition.leader())
                .setLeaderEpoch(partition.leaderEpoch())
                .setPartitionEpoch(partition.partitionEpoch())
                .setLastUncleanEpoch(partition.lastUncleanEpoch())
                .setIsPinned(partition.isPinned())
                .setCommitMode(MetadataFieldCodec.commitMode(partition.commitMode()));
        if (!partition.epochGap().isEmpty()) {
            stored.setEpochGap(MetadataFieldCodec.epochGap(partition.epochGap()));
        }
        for (ReplicaAssignment replica : partition.replicas()) {
            stored.addReplicasBuilder()
                    .setBrokerId(replica.broker().value())
                    .setDirectory(MetadataFieldCodec.bytes(replica.directory()));
        }
        for (ReplicaReport report : partition.reports()) {
            StoredRecord.LostMember.Builder member = stored.addLostMembersBuilder()
                    .setBrokerId(report.broker().value())
                    .setCause(MetadataFieldCodec.cause(report.cause()))
                    .setLastRecordEpoch(report.lastRecordEpoch())
                    .setLogEndOffset(report.logEndOffset());
            report.missing().ifPresent(log -> member.setMissing(missingLog(log)));
        }
        partition
                .reassignment()
                .ifPresent(reassignment -> stored.setReassignment(ReassignmentCodec.toProto(reassignment)));
        return stored.build();
    }

    private static MetadataRecord.PartitionRecord partition(StoredRecord.Partition stored) {
        return new MetadataRecord.PartitionRecord(
                new PartitionId(topicId(stored.getTopicId()), stored.getPartition()),
                stored.getReplicasList().stream()
                        .map(MetadataRecordCodec::replica)
                        .toList(),
                MetadataFieldCodec.brokerIds(stored.getIsrList()),
                MetadataFieldCodec.brokerIds(stored.getEligibleList()),
                stored.getLostMembersList().stream()
                        .map(MetadataRecordCodec::replicaReport)
                        .toList(),
                stored.getLeader(),
                stored.getLeaderEpoch(),
                stored.getPartitionEpoch(),
                stored.getLastUncleanEpoch(),
                stored.hasReassignment()
                        ? Optional.of(ReassignmentCodec.fromProto(stored.getReassignment()))
                        : Optional.empty(),
                stored.getIsPinned(),
                MetadataFieldCodec.commitMode(stored.getCommitMode()),
                MetadataFieldCodec.epochGap(stored.getEpochGap()));
    }

    private static ReplicaAssignment replica(StoredRecord.Replica stored) {
        return new ReplicaAssignment(
                new BrokerId(stored.getBrokerId()), MetadataFieldCodec.directoryId(stored.getDirectory()));
    }

    private static ReplicaReport replicaReport(StoredRecord.LostMember stored) {
        return new ReplicaReport(
                new BrokerId(stored.getBrokerId()),
                MetadataFieldCodec.cause(stored.getCause()),
                stored.getLastRecordEpoch(),
                stored.getLogEndOffset(),
                stored.hasMissing() ? Optional.of(missingLog(stored.getMissing())) : Optional.empty());
    }

    private static StoredRecord.MissingLog missingLog(MissingLog log) {
        StoredRecord.MissingLog.Builder stored = StoredRecord.MissingLog.newBuilder()
                .setDirectory(MetadataFieldCodec.bytes(log.directory()))
                .setCause(MetadataFieldCodec.cause(log.cause()))
                .setLastRecordEpoch(log.lastRecordEpoch())
                .setLogEndOffset(log.logEndOffset());
        log.original()
                .ifPresent(epochs -> stored.setOriginalEpoch(epochs.from()).setCopyEpoch(epochs.below()));
        return stored.build();
    }

    private static MissingLog missingLog(StoredRecord.MissingLog stored) {
        MetadataFieldCodec.requireKnown("record PARTITION", stored);
        return new MissingLog(
                MetadataFieldCodec.directoryId(stored.getDirectory()),
                MetadataFieldCodec.cause(stored.getCause()),
                stored.getLastRecordEpoch(),
                stored.getLogEndOffset(),
                stored.getCopyEpoch() == 0
                        ? Optional.empty()
                        : Optional.of(new MissingLog.OriginalEpochs(stored.getOriginalEpoch(), stored.getCopyEpoch())));
    }
}
