package io.lograft.it.mirror;

import static io.lograft.it.mirror.MirrorChecks.PATIENCE;
import static io.lograft.it.mirror.MirrorChecks.records;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.kafka.ExampleClients;
import io.lograft.it.kafka.KilledProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The applications that move from one cluster to another: groups that read what {@link SourceLoad} writes, and a program
 * that counts words exactly once. Each step takes the address of the cluster that they use at that time.
 */
final class MovedApplications {
    private static final int KEYS = 5;
    private static final int STEP = 100;

    private final Path directory;
    private int runs;

    MovedApplications(Path directory) {
        this.directory = directory;
    }

    static void createTopics(String address) throws InterruptedException, ExecutionException {
        Map<String, String> compacted =
                Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0.01");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            admin.createTopics(List.of(
                            topic("payments", 3),
                            topic("latest", 1).configs(compacted),
                            topic("words", 2),
                            topic("counts", 2)))
                    .all()
                    .get();
        }
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) 1);
    }

    /** The group reads all payments that there are now. Returns the offsets that it has committed. */
    static Map<TopicPartition, OffsetAndMetadata> readAndCommit(String address, String group) {
        try (KafkaConsumer<String, String> consumer =
                MirrorChecks.consumer(address, Map.of("group.id", group, "auto.offset.reset", "earliest"))) {
            consumer.assign(payments());
            assertThat(MirrorChecks.rest(consumer)).isNotEmpty();
            consumer.commitSync();
            return consumer.committed(payments());
        }
    }

    /** The group gets exactly those of all payments that it has not read yet. */
    static void goesOn(
            String address,
            String group,
            Map<TopicPartition, OffsetAndMetadata> committed,
            List<MirrorChecks.Seen> all) {
        try (KafkaConsumer<String, String> consumer = MirrorChecks.consumer(address, Map.of("group.id", group))) {
            consumer.assign(payments());
            assertThat(MirrorChecks.rest(consumer))
                    .isNotEmpty()
                    .isEqualTo(all.stream()
                            .filter(one -> one.offset()
                                    >= committed
                                            .get(new TopicPartition("payments", one.partition()))
                                            .offset())
                            .toList());
        }
    }

    private static Set<TopicPartition> payments() {
        return IntStream.range(0, 3)
                .mapToObj(number -> new TopicPartition("payments", number))
                .collect(Collectors.toSet());
    }

    static Map<String, MirrorChecks.Seen> lastOfEachKey(String address) {
        return records(address, "latest").stream()
                .collect(Collectors.toMap(MirrorChecks.Seen::key, Function.identity(), (first, second) -> second));
    }

    /** Each run begins without local state, so it must restore its counts from the changelog. */
    void countWithStreams(String address) throws IOException {
        count(address, ExampleClients.java("StreamsCount"), "state-" + runs, ++runs);
    }

    /** Each run goes on from the last checkpoint of the run before. */
    void countWithFlink(String address) throws IOException {
        count(address, ExampleClients.framework("flink", "FlinkCount"), "checkpoints", ++runs);
    }

    /** Writes more words, and runs the application until each key has had each count once. */
    private void count(String address, String[] command, String state, int round) throws IOException {
        try (KafkaProducer<String, String> producer = MirrorChecks.producer(address, Map.of())) {
            IntStream.range(0, STEP)
                    .forEach(i -> producer.send(new ProducerRecord<>("words", "k" + i % KEYS, "k" + i % KEYS)));
        }
        Path stateDirectory = directory.resolve(state);
        try (KilledProgram application = new KilledProgram(
                        directory.resolve("printed-" + round),
                        directory,
                        command,
                        address,
                        "words",
                        "counts",
                        stateDirectory.toString());
                KafkaConsumer<String, String> counts = MirrorChecks.consumer(
                        address, Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", "500"))) {
            counts.assign(List.of(new TopicPartition("counts", 0), new TopicPartition("counts", 1)));
            AtomicInteger seen = new AtomicInteger();
            Eventually.holds(
                    PATIENCE,
                    () -> "all is counted: " + application.tail(),
                    () -> seen.addAndGet(counts.poll(Duration.ofSeconds(1)).count()) >= round * STEP);
            if (state.equals("checkpoints")) {
                // A checkpoint that still names a transaction of the source cannot be restored elsewhere.
                long taken = lastCheckpoint(stateDirectory);
                Eventually.holds(
                        PATIENCE,
                        "a checkpoint without records",
                        () -> lastCheckpoint(stateDirectory) > taken + 2 || round > 1);
            }
        }
        assertThat(records(address, "counts").stream().map(one -> one.key() + "=" + one.value()))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, round * STEP)
                        .mapToObj(i -> "k" + i % KEYS + "=" + (i / KEYS + 1))
                        .toList());
    }

    /** Flink deletes old checkpoints meanwhile, so this looks at names only. */
    private static long lastCheckpoint(Path checkpoints) {
        return Stream.of(checkpoints.toFile().listFiles())
                .flatMap(job -> Stream.of(job.list()))
                .filter(name -> name.startsWith("chk-"))
                .mapToLong(name -> Long.parseLong(name.substring("chk-".length())))
                .max()
                .orElse(0);
    }
}
