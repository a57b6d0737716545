package io.lograft.broker.queue;

import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * The result of a {@link QueueAdminCommand} on one partition of a queue.
 *
 * @param status after the command
 * @param blockingRecords for {@code Explain}: up to 20, those with the most records behind them first
 * @param changedCount how many records {@code Retry} or {@code DeadLetterRedrive} has made ready
 */
public record QueueAdminResult(
        ErrorCode error,
        String message,
        QueueStatus status,
        List<BlockingQueueRecord> blockingRecords,
        long changedCount) {

    public static QueueAdminResult of(QueueStatus status) {
        return new QueueAdminResult(ErrorCode.NONE, "", status, List.of(), 0);
    }

    public static QueueAdminResult refused(ErrorCode error, String message) {
        return new QueueAdminResult(error, message, QueueStatus.NOT_STARTED, List.of(), 0);
    }
}
