package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.ExactlyOnceStage;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionDescription;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each form of handler in the SDK leaves its record to the next reader, if it exits or if its send fails. */
@Tag("clients")
@Timeout(120)
class SdkHandlersTest {
    private static final TopicPartition IN = new TopicPartition("in", 0);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** A close that waits for its own caller gives up after 30 seconds. */
    private static final Duration EXIT_MAX = Duration.ofSeconds(28);

    private static final int STATUS = 3;

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    private final String name = "handlers-" + UUID.randomUUID();
    private Lograft cluster;

    @BeforeEach
    void writeFiveRecords() {
        cluster = Lograft.connect(shared.bootstrap());
        cluster.admin().createTopic(NewTopic.of("in").withPartitions(1));
        cluster.admin().createTopic(NewTopic.of("out").withPartitions(1));
        try (Producer producer = cluster.producer()) {
            for (int i = 0; i < 5; i++) {
                producer.send(ProducerRecord.of("in", "record " + i));
            }
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void anExitInAGroupsHandlerDoesNotWaitForItself() throws Exception {
        anExitEndsTheProgramAndConfirmsOnlyEarlierRecords("process", 3, 3);
    }

    /** A list or a transaction may begin at any record up to the one that exits, which has the offset 3. */
    @ParameterizedTest
    @Tag("long")
    @CsvSource({"batches, 2, 3", "forEach, 3, 3", "queue, 3, 3", "async queue, 3, 3", "stage, 0, 3", "callback, 0, 3"})
    void anExitEndsTheProgramAndConfirmsOnlyEarlierRecords(String form, long lowest, long highest) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");

        Shell.Result result = Shell.inRoot()
                .with("LOGRAFT_SECURITY", "")
                .run(
                        EXIT_MAX,
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        Exiting.class.getName(),
                        shared.bootstrap(),
                        name,
                        form);

        assertThat(result.status()).as(result.err()).isEqualTo(STATUS);
        assertThat(form.endsWith("queue") ? 5 - cluster.queues().describe(name).lag() : committed())
                .isBetween(lowest, highest);
        assertThat(openTransactions()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQueueDoesNotAcknowledgeARecordWhoseSendHasFailed(boolean isAsync) {
        cluster.queues().create(NewQueue.of(name, "in").withAttempts(1));
        QueueConsumer worker = cluster.queue(name);
        Producer producer = cluster.producer();
        Thread working = Thread.ofPlatform().start(() -> {
            if (isAsync) {
                worker.processAsync(2, delivery -> {
                    producer.send(resultOf(delivery.record()));
                    return CompletableFuture.completedFuture(null);
                });
            } else {
                worker.process(2, delivery -> producer.send(resultOf(delivery.record())));
            }
        });

        Eventually.holds(
                PATIENCE,
                "all records are finished",
                () -> cluster.queues().describe(name).lag() == 0);
        worker.close();

        Eventually.holds(PATIENCE, "process returns", () -> !working.isAlive());
        assertThat(cluster.queues().describe(name).partitions().get(0).dead()).isEqualTo(1);
    }

    @Test
    void aStageDoesNotCommitARecordWhoseOwnSendHasFailed() {
        Producer producer = cluster.producer();
        ExactlyOnceStage stage = cluster.stage(name);

        assertThatThrownBy(() -> stage.run(List.of("in"), record -> {
                    producer.send(resultOf(record));
                    if (record.offset() == 4) {
                        stage.close();
                    }
                    return List.of();
                }))
                .hasMessageContaining("no 7");

        assertThat(committed()).isLessThanOrEqualTo(3);
    }

    @Test
    void stagesThatChooseTheirIdsDoNotFenceEachOther() {
        ExactlyOnceStage first = cluster.stage(name);
        cluster.stage(name);

        first.run(List.of("in"), record -> {
            if (record.offset() == 4) {
                cluster.producer().send(ProducerRecord.of("out", "not in the transaction"));
                first.close();
            }
            return List.of(ProducerRecord.of("out", record.valueText()));
        });

        assertThat(committed()).isEqualTo(5);
        assertThat(cluster.admin().transactions().list())
                .extracting(TransactionDescription::transactionalId)
                .filteredOn(id -> id.matches(name + "-[0-9a-f-]{36}"))
                .hasSize(2);
    }

    /** The result of the record with the offset 3 fails, because its partition does not exist. */
    private static ProducerRecord resultOf(ConsumerRecord record) {
        return ProducerRecord.of("out", "a result").withPartition(record.offset() == 3 ? 7 : 0);
    }

    private long committed() {
        try (Consumer consumer = cluster.consumer(name)) {
            var committed = consumer.committed(Set.of(IN)).get(IN);
            return committed == null ? 0 : committed.offset();
        }
    }

    private List<String> openTransactions() {
        return cluster.admin().transactions().listOpen().stream()
                .map(TransactionDescription::transactionalId)
                .filter(id -> id.startsWith(name))
                .toList();
    }

    /** A program with the manual's shutdown hook, whose handler exits at the offset 3. */
    static final class Exiting {
        private Exiting() {}

        public static void main(String[] arguments) {
            String name = arguments[1];
            try (Lograft cluster = Lograft.connect(arguments[0])) {
                Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
                switch (arguments[2]) {
                    case "process" -> cluster.consumer(name).subscribe("in").process(Exiting::handle);
                    case "batches" ->
                        cluster.consumer(name)
                                .subscribe("in")
                                .processBatches(2, records -> records.forEach(Exiting::handle));
                    case "forEach" ->
                        cluster.consumer(name).subscribe("in").records().forEach(Exiting::handle);
                    case "queue" ->
                        cluster.queue(name).subscribe("in").process(1, delivery -> handle(delivery.record()));
                    case "async queue" ->
                        cluster.queue(name).subscribe("in").processAsync(1, delivery -> {
                            handle(delivery.record());
                            return CompletableFuture.completedFuture(null);
                        });
                    case "stage" ->
                        cluster.stage(name).run(List.of("in"), record -> {
                            handle(record);
                            return List.of(ProducerRecord.of("out", "a result"));
                        });
                    default -> {
                        Producer producer = cluster.producer();
                        cluster.consumer(name)
                                .subscribe("in")
                                .process(record -> producer.send(
                                        ProducerRecord.of("out", "a result"), (written, failure) -> handle(record)));
                    }
                }
            }
        }

        private static void handle(ConsumerRecord record) {
            if (record.offset() == 3) {
                System.exit(STATUS);
            }
        }
    }
}
