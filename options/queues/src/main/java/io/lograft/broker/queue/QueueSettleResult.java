package io.lograft.broker.queue;

import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * The result of a queue worker's settlements for one partition.
 *
 * @param error NONE once the settlements are stored. After REQUEST_TIMED_OUT or NOT_LEADER they may or may not have
 *     been applied
 * @param lost for a worker that uses Lograft's own protocol: the offsets that it tried to settle but does not hold. Its
 *     other settlements are applied
 */
public record QueueSettleResult(ErrorCode error, String message, List<QueueOffsetRange> lost) {
    public static final QueueSettleResult OK = new QueueSettleResult(ErrorCode.NONE, "", List.of());

    public static QueueSettleResult refused(ErrorCode error, String message) {
        return new QueueSettleResult(error, message, List.of());
    }
}
