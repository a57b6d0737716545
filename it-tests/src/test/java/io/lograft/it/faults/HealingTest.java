package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Admin;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ExactlyOnceStage;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import io.lograft.it.queues.WorkerLoad;
import io.lograft.model.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five brokers carry a keyed load, transactions that copy it, and a queue. One broker dies for good, and so does the
 * controller while it heals that. No command is given.
 */
@Tag("faults")
@Tag("long")
class HealingTest {
    private static final Duration WAIT = Duration.ofMinutes(3);
    private static final int DEAD = 5;
    private static final int PARTITIONS = 5;
    private static final int BALLAST_RECORD_BYTES = 50_000;
    private static final int BALLAST_PARTITION_BYTES = 2_000_000;
    private static final long COPY_RATE = 500_000;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(5).withKafka();

    @TempDir
    Path directory;

    @Test
    void everyPartitionIsWholeAgainAndNothingAcknowledgedIsLost() throws Exception {
        brokers.start(
                directory,
                "balance.dead.after.ms=5000",
                "balance.copy.bytes.per.second=" + COPY_RATE,
                "offsets.topic.num.partitions=3",
                "transaction.state.log.num.partitions=3",
                "share.coordinator.state.topic.num.partitions=3");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            Stream.of("keyed", "copies", "ballast")
                    .forEach(topic -> ReplicatedTopics.create(
                            cluster.admin(),
                            NewTopic.of(topic).withPartitions(PARTITIONS).withReplication(3)));
            writeBallast(cluster);
            try (RecordLoad keyed = RecordLoad.start(cluster, "keyed", LoadShape.DEFAULT.of(0, 100));
                    WorkerLoad queue =
                            new WorkerLoad(cluster, brokers.kafkaBootstrap(), directory.resolve("turns.txt"));
                    ExactlyOnceStage stage = cluster.stage("copier", "copier-1")) {
                AtomicInteger processed = new AtomicInteger();
                CompletableFuture<Void> copying = copy(stage, processed);
                queue.start(1, 10);
                queue.awaitProgress(WAIT);
                Eventually.holds(WAIT, "transactions run", () -> processed.get() > 0);
                Faults.awaitHealth(cluster, WAIT);

                List<Integer> dead = killABrokerAndThenTheController(cluster.admin());
                awaitWholeWithout(dead, cluster.admin());
                Eventually.holds(
                        WAIT,
                        "broker 4 has the vote of the dead controller",
                        () -> cluster.admin().describeCluster().voters().contains(4));

                keyed.awaitMore(100, WAIT);
                queue.awaitProgress(WAIT);
                keyed.finish(WAIT);
                System.out.println(keyed.audit(cluster) + "; " + queue.finish(WAIT));
                assertEachIsCopiedOnce(cluster, keyed.acknowledgedCount());
                assertThat(copying).isNotCompletedExceptionally();
                assertThat(cluster.admin().operations().events(0))
                        .anyMatch(event -> event.text().endsWith("because a broker is dead"));
            }
        }
    }

    private List<Integer> killABrokerAndThenTheController(Admin admin) {
        brokers.kill(List.of(DEAD));
        Eventually.holds(
                WAIT, () -> "the ballast is being healed: " + admin.balance().status(), () -> isMoving(admin));
        int controller = admin.describeCluster().controllerId();
        brokers.kill(List.of(controller));
        assertThat(isMoving(admin))
                .as("the copies are throttled, so the controller died before they ended")
                .isTrue();
        return List.of(DEAD, controller);
    }

    private static boolean isMoving(Admin admin) {
        return admin.describeTopics(List.of("ballast")).getFirst().partitions().stream()
                .anyMatch(partition -> partition.reassignment().isPresent());
    }

    private static void awaitWholeWithout(List<Integer> dead, Admin admin) {
        Eventually.holds(
                WAIT,
                () -> "every partition is whole: " + admin.balance().status(),
                () -> DeadBroker.isWholeWithout(dead, admin));
        assertThat(admin.describeTopics(List.of()))
                .extracting(TopicDescription::name)
                .contains("__consumer_offsets", "__transaction_state", "__share_group_state");
    }

    /** Old records that take some seconds to copy. */
    private static void writeBallast(Lograft cluster) {
        Random random = new Random(1);
        try (Producer producer = cluster.producer()) {
            List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
            for (int number = 0; number < PARTITIONS * BALLAST_PARTITION_BYTES / BALLAST_RECORD_BYTES; number++) {
                byte[] value = new byte[BALLAST_RECORD_BYTES];
                random.nextBytes(value);
                sent.add(producer.send(ProducerRecord.of("ballast", value).withPartition(number % PARTITIONS)));
            }
            sent.forEach(CompletableFuture::join);
        }
    }

    /** Writes the position of each keyed record to another topic, in transactions. */
    private static CompletableFuture<Void> copy(ExactlyOnceStage stage, AtomicInteger processed) {
        return CompletableFuture.runAsync(
                () -> stage.run(List.of("keyed"), record -> {
                    processed.incrementAndGet();
                    return List.of(ProducerRecord.of("copies", record.partition() + "/" + record.offset()));
                }),
                Thread.ofPlatform().name("copier").daemon()::start);
    }

    private static void assertEachIsCopiedOnce(Lograft cluster, long count) {
        List<String> positions = new ArrayList<>();
        try (Consumer consumer = cluster.consumer(ConsumerOptions.builder().build())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(number -> new TopicPartition("copies", number))
                    .toList());
            Eventually.holds(WAIT, () -> "all " + count + " records are copied, not " + positions.size(), () -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> positions.add(new String(record.value(), StandardCharsets.UTF_8)));
                return positions.size() >= count;
            });
        }
        assertThat(new HashSet<>(positions)).hasSameSizeAs(positions).hasSize((int) count);
    }
}
