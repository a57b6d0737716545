package io.lograft.broker.queue;

import io.lograft.record.DecodedRecord;
import java.util.Optional;

/**
 * A queue's failed record that is to be written to the dead-letter topic.
 *
 * @param sequence stays the same across retries and leader changes, so that the topic deduplicates the write
 * @param epoch the leader epoch of the record's batch
 * @param content empty if the record cannot be decoded
 */
public record DeadLetter(
        long sequence, long offset, int epoch, int attempts, String reason, Optional<DecodedRecord> content) {}
