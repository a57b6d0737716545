package io.lograft.bench.wide;

import static io.lograft.bench.wide.RowClients.VALUES;
import static io.lograft.bench.wide.RowFixtures.PARTITIONS;
import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.RECORDS;
import static io.lograft.bench.wide.WideRow.both;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.KafkaLoadDriver;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchTrial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The rows that write with a Java client as fast as they can. */
final class WriteRows {
    private static final BenchClientAdapter.Batching DEFAULT = BenchClientAdapter.Batching.DEFAULT;

    private WriteRows() {}

    static List<WideRow> all() {
        List<WideRow> rows = new ArrayList<>(List.of(
                both("keyed writes of 1 KiB", RECORDS, flood(1024, 48, "none", Map.of())),
                both("writes of 50 bytes", RECORDS, flood(50, 48, "none", Map.of())),
                both("writes of 900 KB", CALLS, flood(900_000, PARTITIONS, "none", Map.of())),
                both(
                        "writes that the broker compresses with zstd",
                        RECORDS,
                        flood(1024, PARTITIONS, "none", Map.of("compression.type", "zstd"))),
                both("writes with 20 headers", RECORDS, WriteRows::withHeaders),
                both("one synchronous producer", CALLS, synchronous(1)),
                both("64 synchronous producers", CALLS, synchronous(64)),
                own("64 synchronous producers of the SDK", CALLS, synchronous(64))
                        .besideKafka(synchronous(64)),
                both("producers that connect, write one record and close", CALLS, WriteRows::shortLived)));
        for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
            rows.add(both("writes of 1 KiB with " + codec, RECORDS, flood(1024, PARTITIONS, codec, Map.of())));
        }
        rows.add(both("writes to 2,000 partitions", RECORDS, trial -> {
            int partitions = trial.options().scaled(2_000);
            String topic = trial.sharedTopic(partitions, Map.of(), _ -> RowLoads.awaitQuiet(trial));
            flood(trial, topic, partitions, VALUES, DEFAULT);
        }));
        return rows;
    }

    private static BenchCase.Steps flood(int sizeBytes, int partitions, String codec, Map<String, String> settings) {
        return trial -> flood(
                trial,
                trial.newTopic(partitions, settings),
                partitions,
                BenchPayload.json(sizeBytes),
                DEFAULT.with(codec));
    }

    private static void flood(
            BenchTrial trial, String topic, int partitions, BenchPayload payload, BenchClientAdapter.Batching batching)
            throws Exception {
        BenchClientAdapter.Writer writer = trial.closeAtEnd(trial.driver().writer(topic, batching));
        // Kafka's followers need up to half a second to begin fetching a new partition, which must not count.
        MaxThroughputLoad.write(writer, RowClients::key, VALUES::value, 10L * partitions, Duration.ofMinutes(1));
        long countMax = trial.options().scaled((1L << 30) / payload.value(0).length);
        trial.meter(() ->
                MaxThroughputLoad.write(writer, RowClients::key, payload::value, countMax, RowLoads.roundTime(trial)));
    }

    private static void withHeaders(BenchTrial trial) throws Exception {
        String topic = trial.newTopic(PARTITIONS, Map.of());
        KafkaProducer<byte[], byte[]> producer = RowClients.producer(trial, Map.of());
        List<String> names = RowFixtures.names("trace-", 20);
        RowLoads.writing(
                trial,
                topic,
                () -> RowLoads.repeat(trial, 1, _ -> () -> {
                    for (int i = 0; i < 10_000; i++) {
                        ProducerRecord<byte[], byte[]> record = RowClients.anyRecord(topic);
                        names.forEach(name -> record.headers().add(name, record.key()));
                        producer.send(record);
                    }
                    producer.flush();
                    return 10_000;
                }));
    }

    /** Each thread has a producer without a linger, and waits for each record. */
    static BenchCase.Steps synchronous(int threads) {
        return trial -> {
            String topic = RowFixtures.topic(trial);
            RowLoads.writing(
                    trial,
                    topic,
                    () -> RowLoads.repeat(trial, threads, _ -> {
                        BenchClientAdapter.Writer writer =
                                trial.closeAtEnd(trial.driver().writer(topic, BenchClientAdapter.Batching.NO_LINGER));
                        return RowLoads.call(() -> {
                            ProducerRecord<byte[], byte[]> record = RowClients.anyRecord(topic);
                            writer.sendAndWait(record.key(), record.value());
                        });
                    }));
        };
    }

    private static void shortLived(BenchTrial trial) throws Exception {
        String topic = RowFixtures.topic(trial);
        KafkaLoadDriver client = trial.kafkaClient();
        RowLoads.writing(
                trial,
                topic,
                () -> RowLoads.repeat(
                        trial,
                        4,
                        _ -> RowLoads.call(() -> {
                            try (KafkaProducer<byte[], byte[]> producer = client.producer(Map.of("linger.ms", 0))) {
                                producer.send(RowClients.anyRecord(topic)).get();
                            }
                        })));
    }
}
