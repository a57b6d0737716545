package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.point.RestorePointBuilder.PendingTransaction;
import java.util.List;
import java.util.Set;

/**
 * The committed offsets of all consumer groups or queues in one partition of a coordinator's internal topic, as that
 * partition's leader reports them for a backup.
 *
 * @param pending the transactions whose offsets are not among {@code offsets} yet
 */
public record GroupOffsetsForBackup(
        BackupObjectKeys kind,
        int partition,
        int leaderEpoch,
        List<BackedUpGroupOffset> offsets,
        Set<PendingTransaction> pending) {}
