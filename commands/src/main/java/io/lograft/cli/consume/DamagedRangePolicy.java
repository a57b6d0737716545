package io.lograft.cli.consume;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import java.time.Duration;
import java.util.List;

/** What {@code consume} does at a damaged range that no copy has. */
enum DamagedRangePolicy {
    /** A run with {@code --until-end} fails, because it cannot reach the end. */
    FAIL,
    /** Any other run keeps reading its other partitions, and the consumer's warning names the range. */
    WAIT;

    List<ConsumerRecord> poll(Consumer consumer, Duration timeout) {
        try {
            return consumer.poll(timeout);
        } catch (LograftException failed) {
            if (this == FAIL || failed.code() != ErrorCode.RECORDS_DAMAGED) {
                throw failed;
            }
            return List.of();
        }
    }
}
