package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.PowerSupply;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers on real file systems lose power at once, under load. A topic with {@code flush.mode=os} is the control:
 * unless it loses acknowledged records, the cut has proved nothing.
 */
@Tag("faults")
@Tag("root")
class PowerLossTest {
    private static final String CONTROL = "control";
    private static final String ATOMIC = "atomic";
    /** They are flushed in turns, one each second, so some always have records that are only in the page cache. */
    private static final int CONTROL_PARTITIONS = 10;

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @TempDir
    Path directory;

    private final PowerSupply power = new PowerSupply(brokers);

    @AfterEach
    void unmount() {
        power.close();
    }

    @Test
    void onlyTheTopicWithoutFsyncsLosesAcknowledgedRecords() throws Exception {
        power.mountDisks(directory);
        brokers.start(directory);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            TestTopic.create(cluster);
            ReplicatedTopics.create(
                    cluster.admin(), NewTopic.of(ATOMIC).withPartitions(1).withReplication(3));
            ReplicatedTopics.create(
                    cluster.admin(),
                    NewTopic.of(CONTROL)
                            .withPartitions(CONTROL_PARTITIONS)
                            .withReplication(3)
                            .withConfig("flush.mode", "os"));
            try (RecordLoad load = RecordLoad.start(cluster, TestTopic.NAME, LoadShape.DEFAULT.of(0, 300))) {
                load.awaitAcknowledged(500, PATIENCE);
                abortAndCommit(cluster);
                cluster.admin().addPartitions(ATOMIC, 2);
                writeControl(cluster);

                power.cut();
                brokers.restart(brokers.ids());

                load.awaitMore(500, PATIENCE);
                load.finish(PATIENCE);
                load.audit(cluster);
            }
            Faults.awaitHealth(cluster, PATIENCE);
            assertThat(cluster.admin().describeTopic(ATOMIC).partitions()).hasSize(2);
            assertThat(firstCommitted(cluster)).containsExactly("committed");
            List<TopicPartition> control = IntStream.range(0, CONTROL_PARTITIONS)
                    .mapToObj(number -> new TopicPartition(CONTROL, number))
                    .toList();
            assertThat(cluster.admin().endOffsets(control))
                    .as("the ends of the control, which had a record in each partition")
                    .containsValue(0L);
        }
    }

    private static void abortAndCommit(Lograft cluster) {
        try (TransactionalProducer producer = cluster.transactionalProducer("writer")) {
            producer.begin();
            producer.send(ProducerRecord.of(ATOMIC, "aborted")).join();
            producer.abort();
            producer.begin();
            producer.send(ProducerRecord.of(ATOMIC, "committed")).join();
            producer.commit();
        }
    }

    private static void writeControl(Lograft cluster) {
        try (Producer producer = cluster.producer()) {
            IntStream.range(0, CONTROL_PARTITIONS)
                    .mapToObj(number ->
                            producer.send(ProducerRecord.of(CONTROL, "cached").withPartition(number)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static List<String> firstCommitted(Lograft cluster) {
        List<String> values = new ArrayList<>();
        try (Consumer consumer = cluster.consumer(ConsumerOptions.builder()
                .offsetReset(OffsetReset.EARLIEST)
                .isolation(Isolation.COMMITTED)
                .build())) {
            consumer.assignTopics(List.of(ATOMIC));
            Eventually.holds(PATIENCE, "a committed record is read", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.valueText()));
                return !values.isEmpty();
            });
        }
        return values;
    }
}
