package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetReset;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.model.TopicPartition;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A consumer that names a rack, and reads its topic from offset 0 in a thread of its own. It must see each offset once and
 * in order, and may never be told to reset.
 */
public final class RackReader implements AutoCloseable {
    public static final int PARTITIONS = 3;
    private static final Duration POLL = Duration.ofMillis(200);

    private final String topic;
    private final Map<Integer, Long> nextOffsets = new ConcurrentHashMap<>();
    private volatile Throwable failure;
    private volatile boolean isClosed;
    private Runnable stop = () -> {};
    private Thread thread;

    private RackReader(String topic) {
        this.topic = topic;
    }

    public static RackReader sdk(Lograft cluster, String topic, String rack) {
        RackReader reader = new RackReader(topic);
        return reader.start(() -> {
            ConsumerOptions options = ConsumerOptions.builder()
                    .rack(rack)
                    .offsetReset(OffsetReset.ERROR)
                    .build();
            try (Consumer consumer = cluster.consumer(options)) {
                List<TopicPartition> partitions = consumer.partitionsOf(topic);
                consumer.assign(partitions);
                partitions.forEach(partition -> consumer.seek(partition, 0));
                while (!reader.isClosed) {
                    consumer.poll(POLL).forEach(record -> reader.see(record.partition(), record.offset()));
                }
            }
            return null;
        });
    }

    public static RackReader java(String bootstrap, String topic, String rack) {
        RackReader reader = new RackReader(topic);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "client.rack", rack, "auto.offset.reset", "none");
        List<org.apache.kafka.common.TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new org.apache.kafka.common.TopicPartition(topic, number))
                .toList();
        return reader.start(() -> {
            try (KafkaConsumer<byte[], byte[]> consumer =
                    new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.assign(partitions);
                partitions.forEach(partition -> consumer.seek(partition, 0));
                while (!reader.isClosed) {
                    consumer.poll(POLL).forEach(record -> reader.see(record.partition(), record.offset()));
                }
            }
            return null;
        });
    }

    /** Reads with librdkafka. */
    public static RackReader kcat(String bootstrap, String topic, String rack) throws IOException {
        RackReader reader = new RackReader(topic);
        Process process = new ProcessBuilder(
                        "kcat",
                        "-C",
                        "-E",
                        "-q",
                        "-u",
                        "-b",
                        bootstrap,
                        "-t",
                        topic,
                        "-o",
                        "0",
                        "-f",
                        "%p %o\\n",
                        "-X",
                        "client.rack=" + rack,
                        "-X",
                        "auto.offset.reset=error")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        reader.stop = process::destroyForcibly;
        return reader.start(() -> {
            try (BufferedReader lines = process.inputReader()) {
                lines.lines()
                        .map(line -> line.split(" ", -1))
                        .forEach(words -> reader.see(Integer.parseInt(words[0]), Long.parseLong(words[1])));
            }
            throw new AssertionError("kcat has exited with " + process.waitFor());
        });
    }

    private RackReader start(Callable<Void> reading) {
        thread = Thread.ofPlatform().name("reader of " + topic).start(() -> {
            try {
                reading.call();
            } catch (Exception | AssertionError e) {
                failure = e;
            }
        });
        return this;
    }

    private void see(int partition, long offset) {
        assertThat(offset)
                .as("next offset of %s-%d", topic, partition)
                .isEqualTo(nextOffsets.getOrDefault(partition, 0L));
        nextOffsets.put(partition, offset + 1);
    }

    public String topic() {
        return topic;
    }

    /** Returns once the reader has all records that are committed now. */
    public void awaitEnd(Lograft cluster) {
        Map<Integer, Long> ends = new HashMap<>();
        Eventually.holds(Operator.WAIT, "the end of " + topic + " is known", () -> {
            try (Consumer consumer = cluster.consumer()) {
                consumer.endOffsets(consumer.partitionsOf(topic))
                        .forEach((name, end) -> ends.put(name.partition(), end));
            }
            return true;
        });
        Eventually.holds(Operator.WAIT, () -> topic + " is read to " + ends + ", not only to " + nextOffsets, () -> {
            if (failure != null) {
                throw new AssertionError("the reader of " + topic + " has failed", failure);
            }
            return ends.entrySet().stream()
                    .allMatch(end -> nextOffsets.getOrDefault(end.getKey(), 0L) >= end.getValue());
        });
    }

    @Override
    public void close() {
        isClosed = true;
        stop.run();
        Eventually.holds(Operator.WAIT, "the reader of " + topic + " has ended", () -> !thread.isAlive());
    }
}
