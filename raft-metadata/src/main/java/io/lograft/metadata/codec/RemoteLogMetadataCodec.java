package io.lograft.metadata.codec;

import com.google.protobuf.ByteString;
import io.lograft.metadata.command.MetadataCommand.AdvanceDeletedTopic;
import io.lograft.metadata.command.MetadataCommand.CommitRemoteLog;
import io.lograft.metadata.command.MetadataCommand.ConfirmTail;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.MetadataRecord.StoreMarkerRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.BrokerId;
import io.lograft.model.EpochStart;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.StoredCommand;
import io.lograft.proto.v1.StoredRecord;
import java.math.BigInteger;

/** Converts the metadata commands and records about remote storage to and from protobuf. Stateless and thread-safe. */
final class RemoteLogMetadataCodec {
    private RemoteLogMetadataCodec() {}

    static StoredCommand.CommitRemoteLog toProto(CommitRemoteLog commit) {
        return StoredCommand.CommitRemoteLog.newBuilder()
                .setLeader(MetadataFieldCodec.brokerRef(commit.leader()))
                .setLeaderEpoch(commit.leaderEpoch())
                .setLog(toProto(commit.log()))
                .build();
    }

    static StoredCommand.ConfirmTail toProto(ConfirmTail confirm) {
        return StoredCommand.ConfirmTail.newBuilder()
                .setLeader(MetadataFieldCodec.brokerRef(confirm.leader()))
                .setLeaderEpoch(confirm.leaderEpoch())
                .setTopicId(MetadataFieldCodec.bytes(confirm.partition().topic()))
                .setPartition(confirm.partition().partition())
                .build();
    }

    static StoredCommand.AdvanceDeletedTopic toProto(AdvanceDeletedTopic advance) {
        var stored = StoredCommand.AdvanceDeletedTopic.newBuilder().setTopicId(MetadataFieldCodec.bytes(advance.id()));
        return switch (advance.step()) {
            case DATED -> stored.setDeletedMs(advance.timeMs()).build();
            case PURGING -> stored.setPurging(true).build();
            case PURGED -> stored.setPurged(true).build();
        };
    }

    static StoredRecord.RemoteLog toProto(RemoteLogRecord log) {
        RemoteExtent extent = log.extent();
        StoredRecord.RemoteLog.Builder stored = StoredRecord.RemoteLog.newBuilder()
                .setTopicId(MetadataFieldCodec.bytes(log.id().topic()))
                .setPartition(log.id().partition())
                .setGeneration(log.generation())
                .setManifestKey(log.manifestKey())
                .setIsBackup(extent.isBackup())
                .setStartOffset(extent.startOffset())
                .setEndOffset(extent.endOffset())
                .setSizeBytes(extent.sizeBytes())
                .setMaxTimestampMs(extent.maxTimestampMs())
                .setUploadedMs(extent.uploadedMs());
        for (EpochStart epoch : extent.epochs()) {
            stored.addEpochsBuilder().setEpoch(epoch.epoch()).setStartOffset(epoch.startOffset());
        }
        return stored.build();
    }

    static StoredRecord.DeletedTopic toProto(DeletedTopicRecord deleted) {
        return StoredRecord.DeletedTopic.newBuilder()
                .setTopic(MetadataRecordCodec.topic(deleted.topic()))
                .setPartitionCount(deleted.partitionCount())
                .setReplicationFactor(deleted.replicationFactor())
                .setDeletedMs(deleted.deletedMs())
                .setIsPurging(deleted.isPurging())
                .setNextEpoch(deleted.nextEpoch())
                .setWasNameReused(deleted.wasNameReused())
                .setUploadedTails(
                        deleted.uploadedTails().signum() == 0
                                ? ByteString.EMPTY
                                : ByteString.copyFrom(deleted.uploadedTails().toByteArray()))
                .build();
    }

    static CommitRemoteLog fromProto(StoredCommand.CommitRemoteLog stored) {
        MetadataFieldCodec.requireKnown("command COMMIT_REMOTE_LOG", stored.getLog());
        return new CommitRemoteLog(
                MetadataFieldCodec.brokerRef(stored.getLeader()), stored.getLeaderEpoch(), fromProto(stored.getLog()));
    }

    static ConfirmTail fromProto(StoredCommand.ConfirmTail stored) {
        return new ConfirmTail(
                MetadataFieldCodec.brokerRef(stored.getLeader()),
                stored.getLeaderEpoch(),
                new PartitionId(MetadataFieldCodec.topicId(stored.getTopicId()), stored.getPartition()));
    }

    static AdvanceDeletedTopic fromProto(StoredCommand.AdvanceDeletedTopic stored) {
        AdvanceDeletedTopic.Step step = switch (stored.getStepCase()) {
            case DELETED_MS -> AdvanceDeletedTopic.Step.DATED;
            case PURGING -> AdvanceDeletedTopic.Step.PURGING;
            case PURGED -> AdvanceDeletedTopic.Step.PURGED;
            case STEP_NOT_SET -> throw new IllegalArgumentException("no step is named");
        };
        return new AdvanceDeletedTopic(MetadataFieldCodec.topicId(stored.getTopicId()), step, stored.getDeletedMs());
    }

    static RemoteLogRecord fromProto(StoredRecord.RemoteLog stored) {
        return new RemoteLogRecord(
                new PartitionId(MetadataFieldCodec.topicId(stored.getTopicId()), stored.getPartition()),
                stored.getGeneration(),
                stored.getManifestKey(),
                new RemoteExtent(
                        stored.getIsBackup(),
                        stored.getStartOffset(),
                        stored.getEndOffset(),
                        stored.getSizeBytes(),
                        stored.getMaxTimestampMs(),
                        stored.getUploadedMs(),
                        stored.getEpochsList().stream()
                                .map(epoch -> new EpochStart(epoch.getEpoch(), epoch.getStartOffset()))
                                .toList()));
    }

    static DeletedTopicRecord fromProto(StoredRecord.DeletedTopic stored) {
        MetadataFieldCodec.requireKnown("record DELETED_TOPIC", stored.getTopic());
        return new DeletedTopicRecord(
                MetadataRecordCodec.topic(stored.getTopic()),
                stored.getPartitionCount(),
                stored.getReplicationFactor(),
                stored.getDeletedMs(),
                stored.getIsPurging(),
                stored.getNextEpoch(),
                new BigInteger(1, stored.getUploadedTails().toByteArray()),
                stored.getWasNameReused());
    }

    static StoredRecord.StoreMarker toProto(StoreMarkerRecord marker) {
        return StoredRecord.StoreMarker.newBuilder()
                .setObjectKey(marker.objectKey())
                .setUrl(marker.url())
                .setWriter(marker.writer().value())
                .build();
    }

    static StoreMarkerRecord fromProto(StoredRecord.StoreMarker stored) {
        return new StoreMarkerRecord(stored.getObjectKey(), stored.getUrl(), new BrokerId(stored.getWriter()));
    }
}
