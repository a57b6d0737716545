package io.lograft.client;

import io.lograft.client.core.produce.BatchAck;
import io.lograft.client.core.produce.RecordOutcome;
import io.lograft.client.transport.SendCounts;
import io.lograft.client.transport.Session;
import io.lograft.client.transport.queue.HandlerSends;
import io.lograft.model.Failure;
import io.lograft.record.NamedProducerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Writes records under a name and with sequences that the application chooses, so that a record which was written
 * before is not written again, even by another process: an application that remembers its name and how far it got sends
 * everything from there on once more, and the cluster drops the duplicates.
 *
 * <pre>{@code
 * try (NamedProducer producer = cluster.namedProducer("import-7", ProducerOptions.defaults())) {
 *     for (long line = firstUnconfirmed; line <= lines.size(); line++) {
 *         producer.send(ProducerRecord.of("orders", key(line), value(line)), line);
 *     }
 *     producer.flush();
 * }
 * }</pre>
 *
 * <p>Sequences rise from record to record, starting at 1 or later; gaps are allowed. A record that is sent again needs
 * the same topic, partition and key, and the order of the first time; so a topic should get more partitions, which
 * moves keys, only while nothing is to be sent again. One batch per partition is under way at a time. Before metadata
 * version 2 a gap ends a batch: where speed matters in such a cluster, count records and not bytes.
 *
 * <p>Where a record fails, everything behind it in its partition fails, too, or in its topic if that was not found:
 * close the producer, and send again with another, all from the lowest sequence that failed. Only a failure of the
 * record itself lets the next ones go on: {@code RECORD_TOO_LARGE}, {@code INVALID_REQUEST}, {@code INVALID_TIMESTAMP}
 * where the application set the time, and {@code OUT_OF_ORDER_SEQUENCE} for a sequence that was skipped before. Its
 * sequence is used up then: to write the record after all, give it one above all others.
 *
 * <p>After a restart, go on behind the sequence up to which all records were acknowledged; {@link
 * Lograft#lastSequences} tells it for a topic of one partition.
 *
 * <p>Each partition remembers a name for {@code producer.id.expiration.ms} (a day) after the last record that it got
 * there. After that time the partition no longer recognises duplicates.
 *
 * <p>In a secure cluster each user has separate sequences: the same name under another user is another producer.
 *
 * <p>Two producers must not use a name for different records at the same time. {@link #send} is for one thread at a
 * time (the order of calls is the order of sequences) and may wait as {@link Producer#send} does; callbacks run on the
 * client's network thread. {@link #close} sends the waiting records.
 */
public final class NamedProducer implements AutoCloseable {
    private final Producer producer;
    private long lastSequence;
    /** See {@link RecordOutcome#run}. */
    private long run;

    private volatile boolean isRunOver;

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

    /** Sends a record; the future has its outcome, a failure as {@link LograftException}. */
    public CompletableFuture<RecordMetadata> send(ProducerRecord record, long sequence) {
        SendOutcome.Future outcome = new SendOutcome.Future();
        append(record, sequence, outcome);
        return HandlerSends.note(outcome);
    }

    /** Sends a record; the callback gets its outcome. */
    public void send(ProducerRecord record, long sequence, SendCallback callback) {
        append(record, sequence, new SendOutcome.Callback(callback));
    }

    private void append(ProducerRecord record, long sequence, SendOutcome outcome) {
        if (sequence <= lastSequence || sequence > NamedProducerId.SEQUENCE_MAX) {
            throw new IllegalArgumentException(
                    "sequence " + sequence + " is not in " + (lastSequence + 1) + ".." + NamedProducerId.SEQUENCE_MAX);
        }
        if (sequence != lastSequence + 1 || isRunOver) {
            isRunOver = false;
            run++;
        }
        lastSequence = sequence;
        boolean isThrough = false;
        try {
            boolean hasOwnTime = record.timestampMs() != ProducerRecord.NOW;
            producer.append(record, new Sequenced(outcome, sequence, run, hasOwnTime));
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

    /** The partitions of all topics that it has sent to. Each takes about 500 bytes of heap. */
    public int partitionCount() {
        return producer.partitionCount();
    }

    /** Refuses new records, sends the waiting ones, and returns once all are acknowledged or failed. */
    @Override
    public void close() {
        producer.close();
    }

    /** The same; a record that is not acknowledged within the time fails. */
    public void close(Duration timeout) {
        producer.close(timeout);
    }

    boolean hasEnded() {
        return producer.hasEnded();
    }

    Producer.Stats stats() {
        return producer.stats();
    }

    /** An outcome with the sequence of its record. */
    private final class Sequenced implements SendOutcome {
        private final SendOutcome outcome;
        private final long sequence;
        private final long run;
        private final boolean hasOwnTime;

        private Sequenced(SendOutcome outcome, long sequence, long run, boolean hasOwnTime) {
            this.outcome = outcome;
            this.sequence = sequence;
            this.run = run;
            this.hasOwnTime = hasOwnTime;
        }

        @Override
        public long sequence() {
            return sequence;
        }

        @Override
        public long run() {
            return run;
        }

        @Override
        public boolean hasOwnTime() {
            return hasOwnTime;
        }

        @Override
        public void countedBy(SendCounts counts) {
            outcome.countedBy(counts);
        }

        @Override
        public void sentAt(long timestampMs) {
            outcome.sentAt(timestampMs);
        }

        @Override
        public void acknowledged(BatchAck ack, int index) {
            outcome.acknowledged(ack, index);
        }

        /** Where only this record failed, its sequence is missing between those before and behind it. */
        @Override
        public void failed(Failure failure) {
            isRunOver = true;
            outcome.failed(failure);
        }
    }
}
