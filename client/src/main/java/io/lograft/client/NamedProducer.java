package io.lograft.client;

import io.lograft.client.core.produce.ProducedRecordCallback;
import io.lograft.client.core.produce.ProducerBatchAck;
import io.lograft.client.transport.ProducerRecordCounters;
import io.lograft.client.transport.Session;
import io.lograft.model.Failure;
import io.lograft.record.NamedProducerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A producer that avoids duplicates across restarts. You choose its name and each record's sequence. After a restart,
 * even in another process, send everything again from your last saved sequence, and the cluster drops the duplicates.
 *
 * <pre>{@code
 * try (NamedProducer producer = cluster.namedProducer("import-7")) {
 *     for (long line = firstUnconfirmed; line <= lines.size(); line++) {
 *         producer.send(ProducerRecord.of("orders", key(line), value(line)), line);
 *     }
 *     producer.flush();
 * }
 * }</pre>
 *
 * <p>Sequences start at 1 or higher and must increase; gaps are allowed. A resent record must have the same topic,
 * partition, key and order as before. Adding partitions remaps keys, so do that only when nothing needs to be resent.
 * One batch per partition is in flight at a time.
 *
 * <p>If a record fails, all later records of its partition fail too, or of its topic if that was not found. Close the
 * producer, and resend with a new one from the lowest failed sequence. Later records continue only after an error in
 * the record itself: {@code RECORD_TOO_LARGE}, {@code INVALID_REQUEST}, {@code INVALID_TIMESTAMP} if you set the
 * timestamp, and {@code OUT_OF_ORDER_SEQUENCE} for a sequence that is known to be skipped. Its sequence is then
 * used up. To write that record, give it a sequence above all others.
 *
 * <p>A record whose sequence is not above the partition's last one is never written. It gets one of three answers:
 *
 * <ul>
 *   <li>If it is known to be written, it succeeds as a {@linkplain RecordMetadata#isDuplicate duplicate} with its offset.
 *   <li>If it is known to be skipped, it fails with {@code OUT_OF_ORDER_SEQUENCE}. A partition's leader remembers the
 *       last 32 gaps between batches. It may forget them at a restart, at a change of leader, or if memory is short.
 *   <li>Otherwise it succeeds as a duplicate that is {@linkplain RecordMetadata#isUnverified unverified}. That is the
 *       usual answer below the partition's last five batches, and within a batch that has gaps.
 * </ul>
 *
 * <p>So do not use sequences that can appear out of order, such as the ids that a database gives to the rows of
 * concurrent transactions. Number the records in the order in which you first send them.
 *
 * <p>After a restart, continue after the sequence up to which all records were acknowledged. For a topic with one
 * partition, {@link Lograft#lastSequences} returns it.
 *
 * <p>Each partition keeps a name for {@code producer.id.expiration.ms} (a day) after its last record there. After that
 * it no longer detects duplicates.
 *
 * <p>In a secure cluster each user has separate sequences: the same name under another user is another producer.
 *
 * <p>Two producers must not use one name for different records at the same time. Call {@link #send} from one thread at
 * a time, in sequence order. It may block like {@link Producer#send}. Callbacks run on the client's network thread.
 * {@link #close} sends the pending records.
 */
public final class NamedProducer implements AutoCloseable {
    private final Producer producer;
    private long lastSequence;
    /** See {@link ProducedRecordCallback#sequenceRangeId}. */
    private long sequenceRangeId;

    private volatile boolean isRangeEnded;

    NamedProducer(Session session, String name, ProducerOptions options) {
        if (name.isEmpty() || name.length() > NamedProducerId.NAME_LENGTH_MAX) {
            throw new IllegalArgumentException("a producer's name has 1 to " + NamedProducerId.NAME_LENGTH_MAX
                    + " characters, not " + name.length());
        }
        if (options.acks() != Acks.ALL) {
            throw new IllegalArgumentException("a named producer needs acks ALL, not " + options.acks());
        }
        this.producer = new Producer(session, options, name);
    }

    /** Sends a record. The future completes when it is acknowledged, or fails with {@link LograftException}. */
    public CompletableFuture<RecordMetadata> send(ProducerRecord record, long sequence) {
        SendResultNotifier.Future outcome = new SendResultNotifier.Future();
        append(record, sequence, outcome);
        return producer.trackInHandler(outcome);
    }

    /** Sends a record; the callback gets its outcome. */
    public void send(ProducerRecord record, long sequence, SendCallback callback) {
        SendResultNotifier.Callback outcome = new SendResultNotifier.Callback(callback);
        append(record, sequence, outcome);
        outcome.trackInHandler(producer);
    }

    private void append(ProducerRecord record, long sequence, SendResultNotifier outcome) {
        if (sequence <= lastSequence || sequence > NamedProducerId.SEQUENCE_MAX) {
            throw new IllegalArgumentException(
                    "sequence " + sequence + " is not in " + (lastSequence + 1) + ".." + NamedProducerId.SEQUENCE_MAX);
        }
        if (sequence != lastSequence + 1 || isRangeEnded) {
            isRangeEnded = false;
            sequenceRangeId++;
        }
        lastSequence = sequence;
        boolean isThrough = false;
        try {
            boolean hasOwnTime = record.timestampMs() != ProducerRecord.NOW;
            producer.append(record, new Sequenced(outcome, sequence, sequenceRangeId, hasOwnTime));
            isThrough = true;
        } finally {
            if (!isThrough) {
                producer.stop(record.topic(), sequence);
            }
        }
    }

    /** Sends everything that is waiting and returns once all of it is acknowledged or failed. */
    public void flush() {
        producer.flush();
    }

    /**
     * Returns the total partition count of the topics that this producer has sent to, and still keeps. Each takes about 500 bytes of
     * heap.
     */
    public int partitionCount() {
        return producer.partitionCount();
    }

    /** Refuses new records, sends the waiting ones, and returns once all are acknowledged or failed. */
    @Override
    public void close() {
        producer.close();
    }

    /** Sends the pending records and closes the producer. Records that are not acknowledged within the timeout fail. */
    public void close(Duration timeout) {
        producer.close(timeout);
    }

    Producer producer() {
        return producer;
    }

    boolean hasEnded() {
        return producer.hasEnded();
    }

    Producer.Stats stats() {
        return producer.stats();
    }

    /** An outcome with the sequence of its record. */
    private final class Sequenced implements SendResultNotifier {
        private final SendResultNotifier outcome;
        private final long sequence;
        private final long sequenceRangeId;
        private final boolean hasExplicitTimestamp;

        private Sequenced(
                SendResultNotifier outcome, long sequence, long sequenceRangeId, boolean hasExplicitTimestamp) {
            this.outcome = outcome;
            this.sequence = sequence;
            this.sequenceRangeId = sequenceRangeId;
            this.hasExplicitTimestamp = hasExplicitTimestamp;
        }

        @Override
        public long sequence() {
            return sequence;
        }

        @Override
        public long sequenceRangeId() {
            return sequenceRangeId;
        }

        @Override
        public boolean hasExplicitTimestamp() {
            return hasExplicitTimestamp;
        }

        @Override
        public void countedBy(ProducerRecordCounters counts) {
            outcome.countedBy(counts);
        }

        @Override
        public void sentAt(long timestampMs) {
            outcome.sentAt(timestampMs);
        }

        @Override
        public void acknowledged(ProducerBatchAck ack, int index) {
            outcome.acknowledged(ack, index);
        }

        /** Reports the failure and ends the range of consecutive sequences, because this record may leave a gap. */
        @Override
        public void failed(Failure failure) {
            isRangeEnded = true;
            outcome.failed(failure);
        }
    }
}
