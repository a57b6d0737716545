package io.lograft.broker.queue;

import io.lograft.record.DecodedRecord;
import java.util.Optional;

/**
 * A dead record on its way to the dead-letter topic.
 *
 * @param sequence the same in each attempt to write it, also of a later leader, so that the topic takes it once
 * @param epoch the leader epoch of the record's batch
 * @param content empty if the record cannot be decoded
 */
public record DeadLetter(
        long sequence, long offset, int epoch, int attempts, String reason, Optional<DecodedRecord> content) {}
