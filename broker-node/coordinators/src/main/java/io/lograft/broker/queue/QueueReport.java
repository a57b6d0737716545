package io.lograft.broker.queue;

import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * The result of a {@link QueueCommand} on one partition of a queue.
 *
 * @param status after the command
 * @param holdups for {@code Explain}: up to 20, those with the most records behind them first
 * @param changedCount how many records {@code Retry} or {@code Redrive} has made ready
 */
public record QueueReport(
        ErrorCode error, String message, QueueStatus status, List<Holdup> holdups, long changedCount) {

    public static QueueReport of(QueueStatus status) {
        return new QueueReport(ErrorCode.NONE, "", status, List.of(), 0);
    }

    public static QueueReport refused(ErrorCode error, String message) {
        return new QueueReport(error, message, QueueStatus.NOT_STARTED, List.of(), 0);
    }
}
