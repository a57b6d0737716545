package io.lograft.broker.queue;

import io.lograft.model.TopicId;
import io.lograft.record.DecodedRecord;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Points to a queue record that failed and was copied to the dead-letter topic. The reference is used to deliver the
 * original record to the queue's consumers again (a redrive).
 *
 * @param fingerprint the data for checking that the offset still holds the same record; empty if a client has given
 *     only the offset, as version 0.3.0 of the SDK does
 */
public record DeadRecordReference(long offset, Optional<Fingerprint> fingerprint) {
    /**
     * The source partition that performs the redrive.
     *
     * @param writerId the producer id of the dead letters that it writes
     */
    public record Origin(TopicId topic, long writerId) {}

    /**
     * The data that a dead letter stores to identify its original record. The offset is not enough if the topic was
     * recreated or has lost its tail.
     *
     * @param topicId the original topic's id; empty if version 0.3.0 wrote the dead letter
     * @param epoch the leader epoch of the record's batch; -1 if version 0.3.0 wrote the dead letter
     * @param timeMs the record's timestamp, or the time of its final failure if version 0.3.0 wrote the dead letter
     * @param digest a hash of the key, value and headers; empty if the dead letter does not have them
     * @param writerId the dead letter's producer id, which is derived from the topic's id and changes when the queue is
     *     reset
     */
    public record Fingerprint(Optional<TopicId> topicId, int epoch, long timeMs, OptionalLong digest, long writerId) {}

    /**
     * Returns true if the batch's record at this reference's offset is the record that was dead-lettered. The batch
     * must have a record at that offset.
     */
    public boolean isIn(QueueRecordBatchView batch, Origin origin) {
        return fingerprint.map(known -> matches(known, batch, origin)).orElse(true);
    }

    private boolean matches(Fingerprint known, QueueRecordBatchView batch, Origin origin) {
        if (known.topicId().equals(Optional.of(origin.topic()))) {
            return batch.header().leaderEpoch() == known.epoch();
        }
        DecodedRecord record = batch.records(Set.of(offset)).get(offset);
        if (record == null) {
            return false;
        }
        boolean hasContent = known.digest().equals(OptionalLong.of(DeadLetterHeaders.digest(record)));
        if (known.topicId().isPresent()) {
            // A mirror's copy of the topic has another id, but the same offsets and timestamps.
            return hasContent && record.timestampMs() == known.timeMs();
        }
        // A producer's clock may run ahead, and a reset changes the writer. So either sign is enough beside the
        // content.
        boolean isOlder = record.timestampMs() <= known.timeMs();
        boolean isOwnLetter = known.writerId() == origin.writerId();
        return known.digest().isPresent() ? hasContent && (isOlder || isOwnLetter) : isOlder && isOwnLetter;
    }
}
