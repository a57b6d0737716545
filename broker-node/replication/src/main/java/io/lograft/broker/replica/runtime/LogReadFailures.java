package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.DamagedRangeException;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.io.IOException;

/** Converts a failed read of a partition's log into the error that its reader gets. Pure. */
public final class LogReadFailures {
    private LogReadFailures() {}

    /** Returns a retriable error, unless the read needs a damaged range that no copy has. */
    public static Failure of(TopicPartition partition, IOException cause) {
        Failure failure = new Failure(ErrorCode.STORAGE_ERROR, partition + ": " + cause.getMessage());
        if (!(cause instanceof DamagedRangeException damage)) {
            return failure;
        }
        DamagedRange range = damage.range();
        Failure withRange = failure.withDetail(Failure.TOPIC, partition.topic())
                .withDetail(Failure.PARTITION, partition.partition())
                .withDetail(Failure.DAMAGED_OFFSET, range.startOffset())
                .withDetail(Failure.DAMAGED_END_OFFSET, range.endOffset());
        return damage.isUnavailable()
                ? withRange
                        .withCode(ErrorCode.RECORDS_DAMAGED)
                        .withAdvice("to continue without these records, run: "
                                + ShellCommand.lograft("partition give-up-range")
                                        .argument(partition)
                                        .option("--offsets", range.startOffset() + "-" + (range.endOffset() - 1)))
                : withRange;
    }
}
