package io.lograft.bench.wide;

import static io.lograft.bench.wide.RowClients.VALUES;
import static io.lograft.bench.wide.RowFixtures.PARTITIONS;
import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.RECORDS;
import static io.lograft.bench.wide.WideRow.SECONDS;
import static io.lograft.bench.wide.WideRow.both;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.cluster.BenchTopicAdmin;
import io.lograft.bench.cluster.BenchWait;
import io.lograft.bench.cluster.LograftBenchCluster;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.KafkaLoadDriver;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchTrial;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeletedRecords;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The rows in which brokers move, copy or remove stored records. */
final class StorageRows {
    /** Both systems' cleaners would otherwise look for work only every 15 seconds. */
    private static final BenchClusterSpec CLEANING =
            BenchClusterSpec.ONE.withSettings(Map.of("log.cleaner.backoff.ms", "100"));

    private static final BenchClusterSpec TIERING = BenchClusterSpec.THREE
            .with(BenchClusterSpec.Service.OBJECT_STORE)
            .withSettings(Map.of("log.retention.check.interval.ms", "1000"));
    private static final Map<String, String> TIERED =
            Map.of("remote.storage.enable", "true", "remote.upload.interval.ms", "1000");

    private StorageRows() {}

    static List<WideRow> all() {
        return List.of(
                both("DeleteRecords in six partitions", CALLS, StorageRows::deleteRecords),
                both("reassigning 1 GB", SECONDS, StorageRows::reassign).lengthy(),
                own("a mirror copies 400 MB from Kafka", RECORDS, StorageRows::mirror)
                        .beside("a consumer and a producer", StorageRows::copy)
                        .lengthy(),
                both("compacting 400 MB on one broker", SECONDS, StorageRows::compact)
                        .on(CLEANING),
                own("tiered writes until they are uploaded", BenchSample.BROKER_CPU, trial -> write(trial, TIERED))
                        .beside("local ones", trial -> write(trial, Map.of()))
                        .on(TIERING),
                own("reads from the object store", RECORDS, trial -> read(trial, TIERED))
                        .beside("local ones", trial -> read(trial, Map.of()))
                        .on(TIERING));
    }

    /** Each call removes one more record from each partition. */
    private static void deleteRecords(BenchTrial trial) throws Exception {
        String topic = trial.newTopic(PARTITIONS, Map.of());
        RowFixtures.fill(trial, topic, 60_000, 60_000, VALUES, Map.of());
        Admin admin = RowClients.admin(trial);
        AtomicLong offset = new AtomicLong();
        RowLoads.repeat(
                trial,
                1,
                9_000,
                _ -> RowLoads.call(() -> {
                    RecordsToDelete before = RecordsToDelete.beforeOffset(offset.incrementAndGet());
                    for (KafkaFuture<DeletedRecords> each : admin.deleteRecords(
                                    RowClients.forPartitions(topic, PARTITIONS, before))
                            .lowWatermarks()
                            .values()) {
                        RowLoads.expect(
                                "deleted records", offset.get(), each.get().lowWatermark());
                    }
                }));
    }

    /** Moves four partitions with one replica from the first broker to the second. */
    private static void reassign(BenchTrial trial) throws Exception {
        String topic = trial.newName();
        int count = trial.options().scaled(1_000_000);
        BenchTopicAdmin topics = trial.brokers().topics();
        topics.admin()
                .createTopics(List.of(
                        new NewTopic(topic, Map.of(0, List.of(1), 1, List.of(1), 2, List.of(1), 3, List.of(1)))))
                .all()
                .get();
        trial.deleteAtEnd(topic, 4);
        BenchWait.await("the topic has leaders", () -> topics.recordCount(topic) == 0);
        RowFixtures.fill(trial, topic, count, count, BenchPayload.KIB, Map.of("batch.size", 128 << 10));
        RowLoads.once(trial, () -> {
            topics.admin()
                    .alterPartitionReassignments(
                            RowClients.forPartitions(topic, 4, Optional.of(new NewPartitionReassignment(List.of(2)))))
                    .all()
                    .get();
            BenchWait.await(
                    "all partitions have moved",
                    () -> topics.partitions(topic).stream()
                                    .allMatch(each -> each.replicas().stream().allMatch(node -> node.id() == 2))
                            && topics.recordCount(topic) == count);
        });
    }

    /** The time includes the start of the command that creates the mirror. */
    private static void mirror(BenchTrial trial) throws Exception {
        RowFixtures.Filled source = mirrorSource(trial);
        LograftBenchCluster target = trial.lograft();
        String mirror = trial.newName();
        trial.meter(() -> {
            target.commandLine(
                    "mirror",
                    "create",
                    mirror,
                    "--from",
                    trial.otherBrokers().kafkaAddresses(),
                    "--topic",
                    source.topic());
            BenchWait.await(
                    "the target has every record", () -> target.topics().recordCount(source.topic()) == source.count());
            return source.count();
        });
        target.commandLine("mirror", "failover", mirror);
        trial.deleteAtEnd(source.topic(), PARTITIONS);
    }

    private static void copy(BenchTrial trial) throws Exception {
        RowFixtures.Filled source = mirrorSource(trial);
        String topic = trial.newTopic(PARTITIONS, Map.of());
        BenchClientAdapter.Reader reader =
                trial.closeAtEnd(new KafkaLoadDriver(trial.otherBrokers().kafkaClientSettings())
                        .replay(source.topic(), trial.newName()));
        BenchClientAdapter.Writer writer =
                trial.closeAtEnd(trial.kafkaClient().writer(topic, BenchClientAdapter.Batching.LARGE.with("lz4")));
        Deque<byte[]> read = new ArrayDeque<>();
        LongFunction<byte[]> next = _ -> {
            while (read.isEmpty()) {
                reader.poll(read::add);
            }
            return read.remove();
        };
        trial.meter(() -> MaxThroughputLoad.write(writer, next, source.count(), Duration.ofDays(1)));
    }

    /** Returns a topic of the other system, whose batches are compressed with lz4. */
    private static RowFixtures.Filled mirrorSource(BenchTrial trial) throws Exception {
        BenchCluster other = trial.otherBrokers();
        RowFixtures.Filled source = new RowFixtures.Filled(
                trial.contender().hasKafkaBrokers() ? "for-the-baseline" : "mirrored",
                trial.options().scaled(2_000_000));
        if (!other.topics().names().contains(source.topic())) {
            other.topics().create(source.topic(), PARTITIONS, Map.of());
            BenchClientAdapter.Writer writer = trial.closeAtEnd(new KafkaLoadDriver(other.kafkaClientSettings())
                    .writer(source.topic(), BenchClientAdapter.Batching.LARGE.with("lz4")));
            MaxThroughputLoad.write(writer, VALUES::value, source.count(), Duration.ofDays(1));
        }
        return source;
    }

    /** Each key has twenty records. The work is done when the log begins with the last turn of the keys in closed segments. */
    private static void compact(BenchTrial trial) throws Exception {
        int count = trial.options().scaled(2_000_000);
        int segmentBytes = Math.max(1 << 20, trial.options().scaled(16 << 20));
        String topic = trial.newTopic(
                1, Map.of("segment.bytes", String.valueOf(segmentBytes), "min.cleanable.dirty.ratio", "0.01"));
        RowFixtures.fill(trial, topic, count, count / 20, VALUES, Map.of());
        KafkaConsumer<byte[], byte[]> consumer =
                RowClients.assigned(trial, topic, Map.of("max.partition.fetch.bytes", 64 << 10, "max.poll.records", 1));
        int firstMin = count - count / 20 - segmentBytes / VALUES.value(0).length;
        RowLoads.once(trial, () -> {
            RowClients.configure(trial, ConfigResource.Type.TOPIC, topic, "cleanup.policy", "compact");
            BenchWait.await("the log is compacted", () -> {
                consumer.seek(new TopicPartition(topic, 0), 0);
                return consumer.poll(Duration.ofSeconds(30)).iterator().next().offset() >= firstMin;
            });
        });
    }

    private static void write(BenchTrial trial, Map<String, String> settings) throws Exception {
        String topic = trial.newTopic(PARTITIONS, settings);
        trial.meter(() -> fillAndUpload(trial, topic, settings));
    }

    private static void read(BenchTrial trial, Map<String, String> settings) throws Exception {
        String topic = trial.newTopic(PARTITIONS, settings);
        int count = fillAndUpload(trial, topic, settings);
        if (settings.equals(TIERED)) {
            RowClients.configure(trial, ConfigResource.Type.TOPIC, topic, "local.retention.ms", "1");
            BenchWait.await("no record is local", () -> total(trial, topic, "localStart") >= count);
        }
        BenchClientAdapter.Reader reader = trial.closeAtEnd(trial.kafkaClient().replay(topic, trial.newName()));
        trial.meter(() -> {
            MaxThroughputLoad.read(reader, count);
            return count;
        });
    }

    private static int fillAndUpload(BenchTrial trial, String topic, Map<String, String> settings) throws Exception {
        int count = trial.options().scaled(400_000);
        MaxThroughputLoad.fill(trial.kafkaClient(), topic, BenchPayload.KIB, count);
        if (settings.equals(TIERED)) {
            BenchWait.await("all records are uploaded", () -> total(trial, topic, "remoteEnd") >= count);
        }
        return count;
    }

    /** The sum of a field over the topic's partitions. */
    private static long total(BenchTrial trial, String topic, String field) throws Exception {
        return Pattern.compile("\"" + field + "\":(\\d+)")
                .matcher(trial.lograft().commandLine("--output", "json", "topic", "describe", topic))
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
    }
}
