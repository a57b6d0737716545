package io.lograft.cli.perf;

import io.lograft.client.Lograft;
import io.lograft.client.NamedProducer;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.SendCallback;
import java.util.UUID;

/**
 * The common interface of the producers that {@code perf produce} can use: plain, transactional, or named (with a fixed
 * name that avoids duplicates across restarts).
 */
interface PerfProducerAdapter extends AutoCloseable {

    void send(ProducerRecord record, SendCallback callback);

    /** Returns once all is acknowledged or failed. */
    void flush();

    @Override
    void close();

    static PerfProducerAdapter plain(Lograft cluster, ProducerOptions options) {
        Producer producer = cluster.producer(options);
        return new PerfProducerAdapter() {
            @Override
            public void send(ProducerRecord record, SendCallback callback) {
                producer.send(record, callback);
            }

            @Override
            public void flush() {
                producer.flush();
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    /**
     * Creates a named producer with a random name, so that its records are not taken for duplicates of another run's.
     */
    static PerfProducerAdapter named(Lograft cluster, ProducerOptions options) {
        NamedProducer producer = cluster.namedProducer("perf-" + UUID.randomUUID(), options);
        return new PerfProducerAdapter() {
            private long sequence;

            @Override
            public void send(ProducerRecord record, SendCallback callback) {
                producer.send(record, ++sequence, callback);
            }

            @Override
            public void flush() {
                producer.flush();
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }
}
