package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand.AdvanceDeletedTopic;
import io.lograft.metadata.command.MetadataCommand.CommitRemoteLog;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.MetadataRecord.RemoveDeletedTopicRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Handles the metadata commands that commit uploads to remote storage, and that purge a deleted topic's objects. */
final class RemoteLogMetadataCommandHandler {
    private static final MetadataCommandResult UNCHANGED =
            new MetadataCommandResult(List.of(), MetadataCommandReply.OK);

    private RemoteLogMetadataCommandHandler() {}

    /** Only the present leader commits, and only on top of the present generation. So the bucket has one history. */
    static MetadataCommandResult commit(ClusterImage image, CommitRemoteLog command) {
        RemoteLogRecord proposed = command.log();
        PartitionChangeBatch.RefusalFactory refusal = (code, why) -> MetadataCommandReply.refused(
                code, "upload of " + image.nameOf(proposed.id()) + " by " + command.leader() + ": " + why);
        RemoteLogRecord present = image.remote().log(proposed.id());
        if (present.equals(proposed)) {
            return UNCHANGED;
        }
        return image.hostedPartition(proposed.id())
                .map(partition -> CurrentLeaderValidator.check(
                                image, partition, command.leader(), command.leaderEpoch(), refusal)
                        .or(() -> checkSuccession(present, proposed, refusal)))
                .orElseGet(() -> Optional.of(refusal.of(ErrorCode.UNKNOWN_PARTITION, "there is no such partition")))
                .map(refused -> new MetadataCommandResult(List.of(), refused))
                .orElseGet(() -> new MetadataCommandResult(List.of(proposed), MetadataCommandReply.OK));
    }

    private static Optional<MetadataCommandReply> checkSuccession(
            RemoteLogRecord present, RemoteLogRecord proposed, PartitionChangeBatch.RefusalFactory refusal) {
        if (proposed.generation() != present.generation() + 1) {
            return Optional.of(refusal.of(
                    ErrorCode.STALE_PARTITION_EPOCH,
                    "generation " + proposed.generation() + " does not follow " + present.generation()));
        }
        RemoteExtent before = present.extent();
        RemoteExtent after = proposed.extent();
        boolean goesBack = (proposed.hasManifest() || !after.equals(RemoteExtent.NONE))
                && (after.startOffset() < before.startOffset() || after.endOffset() < before.endOffset());
        if (goesBack
                || after.startOffset() > after.endOffset()
                || after.epochs().size() > RemoteExtent.EPOCHS_MAX) {
            return Optional.of(refusal.of(ErrorCode.INVALID_REQUEST, after + " cannot follow " + before));
        }
        return Optional.empty();
    }

    /**
     * Returns the records that fence uploads when they are turned off. A partition without a manifest then has its
     * ordinary retention at once. Bumping its generation rejects a first commit that is still in flight, which could
     * bring deleted records back.
     */
    static List<RemoteLogRecord> fencingRecords(ClusterImage image, TopicImage before, TopicImage after) {
        if (!uploads(before) || uploads(after)) {
            return List.of();
        }
        return before.partitions().stream()
                .map(partition -> image.remote().log(new PartitionId(before.id(), partition.partition())))
                .filter(log -> !log.hasManifest())
                .map(log -> new RemoteLogRecord(log.id(), log.generation() + 1, "", log.extent()))
                .toList();
    }

    private static boolean uploads(TopicImage topic) {
        return RemoteStorageSettingTable.REMOTE_STORAGE.ofTopic(topic.configs()).orElse(false)
                && !RemoteStorageSettingTable.REMOTE_COPY_DISABLED
                        .ofTopic(topic.configs())
                        .orElse(false);
    }

    /**
     * Returns the marker for a topic that is being deleted, if it may have remote objects. An upload may be in flight
     * although there is no pointer yet.
     */
    static Optional<DeletedTopicRecord> markerOf(ClusterImage image, TopicImage topic) {
        boolean mayHaveObjects = RemoteStorageSettingTable.REMOTE_STORAGE
                        .ofTopic(topic.configs())
                        .orElse(false)
                || !image.remote().logs(topic.id()).isEmpty();
        return mayHaveObjects
                ? Optional.of(DeletedTopicRecord.withoutKnownUploads(
                        topic.toRecord(),
                        topic.partitions().size(),
                        topic.replicationFactor(),
                        0,
                        false,
                        RestoreMetadataCommandHandler.nextEpoch(topic)))
                : Optional.empty();
    }

    static MetadataCommandResult advance(ClusterImage image, AdvanceDeletedTopic command) {
        DeletedTopicRecord marker = image.remote().deletedTopics().get(command.id());
        if (marker == null) {
            return MetadataCommandResult.refused(
                    ErrorCode.UNKNOWN_TOPIC, "no deleted topic has the id " + command.id());
        }
        MetadataRecord changed = switch (command.step()) {
            case DATED -> marker.deletedMs() == 0 ? with(marker, command.timeMs(), marker.isPurging()) : marker;
            // A marker without a date belongs to a later deletion than the one that the sender has seen.
            case PURGING -> with(marker, marker.deletedMs(), marker.deletedMs() != 0);
            case PURGED ->
                marker.isPurging() ? new RemoveDeletedTopicRecord(command.id(), marker.partitionCount()) : marker;
        };
        if (changed.equals(marker)) {
            return UNCHANGED;
        }
        List<MetadataRecord> records = new ArrayList<>(List.of(changed));
        if (command.step() == AdvanceDeletedTopic.Step.PURGING) {
            image.hostedTopic(command.id()).map(DeletedTopicSealer::removal).ifPresent(records::add);
        }
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    private static DeletedTopicRecord with(DeletedTopicRecord marker, long deletedMs, boolean isPurging) {
        return new DeletedTopicRecord(
                marker.topic(),
                marker.partitionCount(),
                marker.replicationFactor(),
                deletedMs,
                isPurging,
                marker.nextEpoch(),
                marker.uploadedTails(),
                marker.wasNameReused());
    }

    /**
     * Compaction sees only local records, so it cannot reach those of a tier. This looks at the topic's own setting, and must
     * decide old log entries as it did. {@link TopicSettingConflictFinder} checks the value that applies.
     */
    static Optional<MetadataCommandReply> checkCompaction(ClusterImage image, TopicImage before, TopicImage after) {
        boolean readsFromRemoteStorage = image.remote().logs(before.id()).stream()
                .anyMatch(log -> log.extent().isTier());
        return readsFromRemoteStorage && compacts(after) && !compacts(before)
                ? Optional.of(TopicSettingConflictFinder.refusalToCompact(before.name()))
                : Optional.empty();
    }

    private static boolean compacts(TopicImage topic) {
        return RetentionSettingTable.CLEANUP_POLICY
                .ofTopic(topic.configs())
                .orElse(Set.of())
                .contains(RetentionSettingTable.COMPACT);
    }
}
