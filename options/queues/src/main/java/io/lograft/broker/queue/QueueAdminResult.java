package io.lograft.broker.queue;

import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * The result of a {@link QueuePartitionAdminOperation} on one partition of a queue.
 *
 * @param status the partition's status after the command
 * @param blockingRecords for {@code Explain}: up to 20 unfinished records, starting with those that hold up the most
 *     later records
 * @param changedCount how many records {@code Retry} or {@code Redrive} has made ready for delivery
 * @param unfinished for {@code ListUnfinished}, it leaves out finished records above the status's start offset
 */
public record QueueAdminResult(
        ErrorCode error,
        String message,
        QueuePartitionStatus status,
        List<QueueRecordDiagnosis> blockingRecords,
        long changedCount,
        UnfinishedQueueRecords unfinished) {

    public static QueueAdminResult of(QueuePartitionStatus status) {
        return new QueueAdminResult(
                ErrorCode.NONE, "", status, List.of(), 0, UnfinishedQueueRecords.allFrom(status.startOffset()));
    }

    public static QueueAdminResult refused(ErrorCode error, String message) {
        return new QueueAdminResult(
                error,
                message,
                QueuePartitionStatus.NOT_STARTED,
                List.of(),
                0,
                UnfinishedQueueRecords.allFrom(QueuePartitionStatus.NOT_STARTED.startOffset()));
    }
}
