package io.lograft.broker.app.remote.wiring;

import io.lograft.broker.coordinator.CoordinatorRuntime.Snapshot;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupOffsetsSummary;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.queue.store.QueueStateShard;
import io.lograft.broker.remote.backup.GroupOffsetsForBackup;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.legacy.RestoreEpochEndOffsetLookup;
import io.lograft.broker.remote.point.RestorePointBuilder;
import io.lograft.broker.remote.point.RestorePointBuilder.PendingTransaction;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Collects the offsets of groups and queues from this broker's coordinators, for a backup to remote storage.
 * Thread-safe.
 */
public record OffsetBackupCollector(
        Supplier<CompletableFuture<List<Snapshot<QueueStateShard.Start>>>> queues, Supplier<ClusterImage> image) {

    GroupOffsetsForBackup ofGroups(Snapshot<GroupOffsetsSummary> shard) {
        ClusterImage now = image.get();
        List<BackedUpGroupOffset> offsets = new ArrayList<>();
        Set<PendingTransaction> pending = new HashSet<>();
        for (GroupOffsetsSummary group : shard.entries()) {
            group.pending().stream()
                    .filter(one -> readsUploads(one, now))
                    .map(GroupOverview.Pending::transaction)
                    .forEach(one -> pending.add(new PendingTransaction(one.producerId(), one.number())));
            group.offsets()
                    .forEach((partition, committed) -> offsets.add(BackedUpGroupOffset.atOffset(
                            group.groupId(), partition, offsetOf(partition, committed, now), committed.metadata())));
        }
        return new GroupOffsetsForBackup(
                BackupObjectKeys.GROUPS, shard.partition(), shard.leaderEpoch(), offsets, pending);
    }

    /** A topic without uploads comes back empty, so no restore point has to wait for its offsets. */
    private static boolean readsUploads(GroupOverview.Pending pending, ClusterImage now) {
        return pending.partitions().stream()
                .flatMap(partition -> now.hostedTopic(partition.topic()).stream())
                .anyMatch(RestorePointBuilder::uploads);
    }

    GroupOffsetsForBackup ofQueues(Snapshot<QueueStateShard.Start> shard) {
        ClusterImage now = image.get();
        List<BackedUpGroupOffset> offsets = new ArrayList<>();
        for (QueueStateShard.Start start : shard.entries()) {
            offsets.add(BackedUpGroupOffset.ofQueue(
                            start.queue(), start.partition(), start.offset(), start.deadLetterEpoch())
                    .with(unfinishedOf(start, now)));
        }
        return new GroupOffsetsForBackup(
                BackupObjectKeys.QUEUES, shard.partition(), shard.leaderEpoch(), offsets, Set.of());
    }

    /**
     * Caps a committed offset at the end of the records that a restore has kept. A consumer may commit, after a
     * restore, an offset that it read before. Only the commit's leader epoch reveals that, and backups do not store it.
     */
    private static long offsetOf(PartitionId partition, CommittedOffset committed, ClusterImage now) {
        return committed.leaderEpoch() < 0
                ? committed.offset()
                : Math.min(committed.offset(), keptEnd(partition, committed.leaderEpoch(), now));
    }

    /** A queue's state is lowered only when the leader of a restored partition has loaded it. */
    private static UnfinishedQueueRecords unfinishedOf(QueueStateShard.Start start, ClusterImage now) {
        UnfinishedQueueRecords saved = start.unfinished();
        return start.deadLetterEpoch().isPresent()
                ? saved
                : saved.upTo(keptEnd(start.partition(), start.lastEpoch(), now));
    }

    private static long keptEnd(PartitionId partition, int leaderEpoch, ClusterImage now) {
        return RestoreEpochEndOffsetLookup.keptIn(now).of(partition, leaderEpoch);
    }
}
