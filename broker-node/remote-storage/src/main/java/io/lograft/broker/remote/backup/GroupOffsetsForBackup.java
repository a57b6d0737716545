package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.point.RestorePointBuilder.PendingTransaction;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The committed offsets of all groups or queues in one partition of an internal topic, as its leader reports them for a
 * backup.
 *
 * @param outputs each group's transactional output topics, or each queue's dead-letter topics. Only the legacy backup
 *     format, which has no cluster-wide restore points, uses them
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
