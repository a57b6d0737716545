package io.lograft.bench.load;

import io.lograft.client.ConsumerOptions;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.model.TopicPartition;
import io.lograft.record.Compression;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Produces and consumes a benchmark's records with Lograft's Java SDK. For a fair comparison it imitates Kafka's client
 * in two ways: all of a producer's partitions share one linger time, and consumers copy each record's value.
 */
public final class SdkLoadDriver implements BenchClientAdapter {
    private static final ConsumerOptions FROM_START =
            ConsumerOptions.builder().offsetReset(OffsetReset.EARLIEST).build();

    private final String addresses;
    private final Credentials credentials;
    private final Lograft cluster;
    private final Queue<Lograft> connections = new ConcurrentLinkedQueue<>();

    public SdkLoadDriver(String addresses, Credentials credentials) {
        this.addresses = addresses;
        this.credentials = credentials;
        cluster = connect();
    }

    public Lograft cluster() {
        return cluster;
    }

    /** Each reader has its own connections, as separate applications would. */
    private Lograft connect() {
        Lograft connection = Lograft.connect(LograftOptions.of(addresses), credentials);
        connections.add(connection);
        return connection;
    }

    @Override
    public Writer writer(String topic, Batching batching) {
        ProducerOptions.Builder options = ProducerOptions.builder();
        // Large batches are the SDK's default. That allows for compression, after which Kafka's client measures them.
        if (batching.bytes() != Batching.LARGE.bytes()) {
            options.batchBytes(batching.bytes());
        }
        Producer producer = cluster.producer(options.lingerMin(Duration.ofMillis(batching.lingerMs()))
                .compression(Compression.valueOf(batching.compression().toUpperCase(Locale.ROOT)))
                .build());
        return new Writer() {
            @Override
            public void send(byte[] key, byte[] value, Consumer<Throwable> done) {
                producer.send(ProducerRecord.of(topic, key, value), (written, failure) -> done.accept(failure));
            }

            @Override
            public void close() {
                producer.close(Duration.ZERO);
            }
        };
    }

    @Override
    public Reader tail(String topic) {
        io.lograft.client.Consumer consumer = connect()
                .consumer(ConsumerOptions.builder()
                        .offsetReset(OffsetReset.LATEST)
                        .build());
        consumer.assign(consumer.partitionsOf(topic));
        consumer.assignment().forEach(consumer::position);
        return reader(consumer, () -> {});
    }

    /** The SDK fetches as soon as it has partitions, so it gets them with the first poll. */
    @Override
    public Reader replay(String topic, String group) {
        io.lograft.client.Consumer consumer = connect().consumer(group, FROM_START);
        List<TopicPartition> unassigned = new ArrayList<>(consumer.partitionsOf(topic));
        return reader(consumer, () -> {
            if (!unassigned.isEmpty()) {
                consumer.assign(List.copyOf(unassigned));
                unassigned.clear();
            }
        });
    }

    @Override
    public Reader member(String topic, String group) {
        return reader(connect().consumer(group, FROM_START).subscribe(topic), () -> {});
    }

    @Override
    public Reader worker(String topic, String queue) {
        QueueConsumer worker = connect().queue(queue).subscribe(topic);
        return new Reader() {
            @Override
            public void poll(Consumer<byte[]> values) {
                for (Delivery delivery : worker.receive(POLL)) {
                    values.accept(delivery.record().value());
                    delivery.ack();
                }
            }

            @Override
            public void close() {
                worker.close();
            }
        };
    }

    private static Reader reader(io.lograft.client.Consumer consumer, Runnable beforePoll) {
        return new Reader() {
            @Override
            public void poll(Consumer<byte[]> values) {
                beforePoll.run();
                consumer.poll(POLL).forEach(record -> values.accept(record.value()));
            }

            @Override
            public void close() {
                // No reader continues this group, so it does not matter that its last poll is not confirmed.
                consumer.onWarning(unconfirmed -> {});
                consumer.close();
            }
        };
    }

    @Override
    public void close() {
        connections.forEach(Lograft::close);
    }
}
