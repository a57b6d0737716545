package io.lograft.broker.queue;

import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.QueuePartitionReport;

/**
 * The result of a {@link QueuePartitionAdminOperation} on one partition of a queue.
 *
 * @param status the partition after the command, as clients get it
 * @param hasOwnProgress true if a worker or an operator of this cluster has changed the state. Only in a mirror's topic
 *     does that outlast a change of the leader
 * @param unfinished for {@code ListUnfinished}, it leaves out finished records above the status's start offset
 */
public record QueueAdminResult(
        ErrorCode error,
        String message,
        QueuePartitionReport status,
        boolean hasOwnProgress,
        UnfinishedQueueRecords unfinished) {

    /** Returns a success for a partition that has no progress of its own. */
    public static QueueAdminResult of(QueuePartitionReport status) {
        return new QueueAdminResult(
                ErrorCode.NONE, "", status, false, UnfinishedQueueRecords.allFrom(status.getStartOffset()));
    }

    public static QueueAdminResult refused(ErrorCode error, String message) {
        QueuePartitionReport status = QueueReports.NOT_STARTED;
        return new QueueAdminResult(
                error, message, status, false, UnfinishedQueueRecords.allFrom(status.getStartOffset()));
    }
}
