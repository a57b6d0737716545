package io.lograft.cli.perf;

import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.SendCallback;
import io.lograft.client.TransactionalProducer;
import java.time.Duration;

/**
 * The producer of {@code perf produce --transactional-id}, which commits a transaction at fixed intervals. A failed
 * commit ends the run. Not thread-safe.
 */
final class TransactionalPerfProducer implements PerfProducerAdapter {
    /** How much longer than its length a transaction may stay open. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    private final TransactionalProducer producer;
    private final long lengthNs;
    private long begunNs;
    private boolean isOpen;

    TransactionalPerfProducer(Lograft cluster, String transactionalId, Duration length, ProducerOptions options) {
        this.producer = cluster.transactionalProducer(transactionalId, length.plus(GRACE), options);
        this.lengthNs = length.toNanos();
    }

    @Override
    public void send(ProducerRecord record, SendCallback callback) {
        if (!isOpen) {
            producer.begin();
            begunNs = System.nanoTime();
            isOpen = true;
        }
        producer.send(record)
                .whenComplete((written, failure) -> callback.onCompletion(written, (LograftException) failure));
        if (System.nanoTime() - begunNs >= lengthNs) {
            flush();
        }
    }

    @Override
    public void flush() {
        if (isOpen) {
            producer.commit();
            isOpen = false;
        }
    }

    @Override
    public void close() {
        producer.close();
    }
}
