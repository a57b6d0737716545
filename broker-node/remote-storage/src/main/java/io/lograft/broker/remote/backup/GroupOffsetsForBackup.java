package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.point.RestorePointBuilder.PendingTransaction;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The committed offsets of all consumer groups or queues in one partition of a coordinator's internal topic, as that
 * partition's leader reports them for a backup.
 *
 * @param outputs the topics that each group writes to in transactions, or each queue's dead-letter topics. Only the
 *     legacy backup format needs these topics, because it has no cluster-wide snapshots of all offsets (restore points)
 * @param pending the transactions whose offsets are not among {@code offsets} yet
 */
public record GroupOffsetsForBackup(
        BackupObjectKeys kind,
        int partition,
        int leaderEpoch,
        List<BackedUpGroupOffset> offsets,
        Map<String, Set<TopicId>> outputs,
        Set<PendingTransaction> pending) {
    public GroupOffsetsForBackup(
            BackupObjectKeys kind, int partition, int leaderEpoch, List<BackedUpGroupOffset> offsets) {
        this(kind, partition, leaderEpoch, offsets, Map.of(), Set.of());
    }
}
