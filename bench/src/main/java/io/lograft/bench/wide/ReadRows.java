package io.lograft.bench.wide;

import static io.lograft.bench.wide.RowClients.VALUES;
import static io.lograft.bench.wide.RowFixtures.PARTITIONS;
import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.RECORDS;
import static io.lograft.bench.wide.WideRow.both;

import io.lograft.bench.cases.BrokerFailureBenchmarks;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.run.BenchTrial;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;

/** The rows that read with Kafka's Java consumer. */
final class ReadRows {
    private ReadRows() {}

    static List<WideRow> all() {
        return List.of(
                both("one consumer", RECORDS, ReadRows::backlog),
                both("reads of batches of one record", RECORDS, ReadRows::singleRecords),
                both("read_committed with every second transaction aborted", RECORDS, ReadRows::committed),
                both("a read of 1 GB from the disk, during 5,000 writes/s", RECORDS, ReadRows::cold),
                both("look-ups by time in six partitions", CALLS, ReadRows::lookUpTimes));
    }

    static void backlog(BenchTrial trial) throws Exception {
        RowFixtures.Filled backlog = RowFixtures.backlog(trial);
        readRepeatedly(trial, backlog.topic(), backlog.count(), Map.of());
    }

    private static void singleRecords(BenchTrial trial) throws Exception {
        int count = trial.options().scaled(100_000);
        String topic = trial.sharedTopic(
                48, Map.of(), name -> RowFixtures.fill(trial, name, count, count, VALUES, Map.of("batch.size", 300)));
        readRepeatedly(trial, topic, count, Map.of());
    }

    /** Sixteen producers interleave 4,000 transactions of 50 records. */
    private static void committed(BenchTrial trial) throws Exception {
        int pairs = trial.options().scaled(125);
        String topic = trial.sharedTopic(
                PARTITIONS,
                Map.of(),
                name -> MaxThroughputLoad.runInParallel(Collections.nCopies(16, () -> {
                    KafkaProducer<byte[], byte[]> producer = TransactionRows.transactional(trial);
                    for (int transaction = 0; transaction < 2 * pairs; transaction++) {
                        producer.beginTransaction();
                        IntStream.range(0, 50).forEach(_ -> producer.send(RowClients.anyRecord(name)));
                        producer.flush();
                        if (transaction % 2 == 0) {
                            producer.abortTransaction();
                        } else {
                            producer.commitTransaction();
                        }
                    }
                    return null;
                })));
        readRepeatedly(trial, topic, 16 * pairs * 50, Map.of("isolation.level", "read_committed"));
    }

    private static void readRepeatedly(BenchTrial trial, String topic, int count, Map<String, Object> settings)
            throws Exception {
        // A fetch that waits at the end of the log would delay the next pass by half a second.
        Map<String, Object> all = new HashMap<>(settings);
        all.put("fetch.max.wait.ms", 10);
        KafkaConsumer<byte[], byte[]> consumer = RowClients.assigned(trial, topic, all);
        RowLoads.repeat(trial, 1, _ -> () -> readFromStart(consumer, count));
    }

    private static long readFromStart(KafkaConsumer<byte[], byte[]> consumer, int count) {
        consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
        long read = 0;
        while (read < count) {
            read += consumer.poll(BenchClientAdapter.POLL).count();
        }
        RowLoads.expect("records", count, read);
        return read;
    }

    private static void cold(BenchTrial trial) throws Exception {
        RowFixtures.Filled gigabyte = RowFixtures.gigabyte(trial);
        KafkaConsumer<byte[], byte[]> consumer = RowClients.assigned(trial, gigabyte.topic(), Map.of());
        trial.workbench().evictSegments(trial.brokers().directory());
        FixedRateLoad writes = LatencyRows.start(trial, RowFixtures.topic(trial), 5_000);
        BrokerFailureBenchmarks.measureWithoutLoss(
                writes, () -> trial.meter(() -> readFromStart(consumer, gigabyte.count())));
    }

    private static void lookUpTimes(BenchTrial trial) throws Exception {
        RowFixtures.Filled gigabyte = RowFixtures.gigabyte(trial);
        KafkaConsumer<byte[], byte[]> consumer = RowClients.assigned(trial, gigabyte.topic(), Map.of());
        long firstTimeMs = consumer.offsetsForTimes(RowClients.forPartitions(gigabyte.topic(), 1, 0L))
                .values()
                .iterator()
                .next()
                .timestamp();
        RowLoads.repeat(trial, () -> {
            long timeMs = firstTimeMs + ThreadLocalRandom.current().nextInt(gigabyte.count() * 9 / 10);
            long near =
                    consumer
                            .offsetsForTimes(RowClients.forPartitions(gigabyte.topic(), PARTITIONS, timeMs))
                            .values()
                            .stream()
                            .filter(found ->
                                    found != null && found.timestamp() >= timeMs && found.timestamp() < timeMs + 1_000)
                            .count();
            RowLoads.expect("records just after the time", PARTITIONS, near);
        });
    }
}
