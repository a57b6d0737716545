package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.point.PointDraft.PendingTransaction;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The committed offsets of all groups or queues in one partition of an internal topic, as its leader reports them for a
 * backup.
 *
 * @param outputs the topics to which groups write in their transactions, or queues their dead letters. Only backups
 *     without restore points use them
 * @param pending the transactions whose offsets are not among {@code offsets} yet
 */
public record ShardOffsets(
        BackupKeys kind,
        int partition,
        int leaderEpoch,
        List<SavedOffset> offsets,
        Map<String, Set<TopicId>> outputs,
        Set<PendingTransaction> pending) {
    public ShardOffsets(BackupKeys kind, int partition, int leaderEpoch, List<SavedOffset> offsets) {
        this(kind, partition, leaderEpoch, offsets, Map.of(), Set.of());
    }
}
