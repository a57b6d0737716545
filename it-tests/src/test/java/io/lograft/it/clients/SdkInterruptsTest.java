package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.ExactlyOnceStage;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.client.TransactionalProducer;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Interrupts at random moments, and cancelled futures, affect no other record and hang no call of the SDK. */
@Tag("clients")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SdkInterruptsTest {
    private static final long SEED = Long.getLong("tests.seed", 1);
    private static final TopicPartition IN = new TopicPartition("in", 0);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(100);

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    private final String name = "interrupts-" + UUID.randomUUID();
    private final Random random = new Random(SEED);
    private Lograft cluster;

    @BeforeEach
    void connect() {
        cluster = Lograft.connect(shared.bootstrap());
        cluster.admin().createTopic(NewTopic.of("in").withPartitions(1));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void onlyASendThatWaitsForMemoryFails() throws Exception {
        List<String> accepted = new ArrayList<>();
        ProducerOptions small = ProducerOptions.builder()
                .batchBytes(1024)
                .bufferBytes(4096)
                .recordBytesMax(1024)
                .build();

        underInterrupts(() -> {
            try (Lograft own = Lograft.connect(shared.bootstrap());
                    Producer producer = own.producer(small)) {
                for (String value : values(3_000)) {
                    CompletableFuture<RecordMetadata> sent = producer.send(ProducerRecord.of("in", value));
                    if (sent.isCompletedExceptionally()) {
                        assertThat(sent.exceptionNow()).hasMessageContaining("interrupted");
                        Thread.interrupted();
                    } else {
                        accepted.add(value);
                    }
                    if (random.nextInt(4) == 0) {
                        sent.cancel(true);
                    }
                    if (random.nextInt(500) == 0) {
                        producer.flush();
                        assertThat(producer.stats().waiting()).isZero();
                    }
                }
            }
        });

        assertThat(written()).isNotEmpty().isEqualTo(accepted);
    }

    @Test
    void transactionsEndAsTheyWereTold() throws Exception {
        List<String> committed = new ArrayList<>();

        underInterrupts(() -> {
            try (TransactionalProducer producer = cluster.transactionalProducer(name)) {
                for (String value : values(30)) {
                    producer.begin();
                    producer.send(ProducerRecord.of("in", value)).cancel(true);
                    if (random.nextBoolean()) {
                        producer.commit();
                        committed.add(value);
                    } else {
                        producer.abort();
                    }
                    Thread.interrupted();
                }
            }
        });

        Eventually.holds(
                PATIENCE, "only the committed records are read", () -> written().equals(committed));
    }

    @Test
    void aGroupReadsAndCommitsEachRecordOnce() throws Exception {
        List<String> read = new ArrayList<>();

        underInterrupts(() -> {
            Producer producer = cluster.producer();
            try (Consumer consumer = cluster.consumer(name).subscribe("in")) {
                for (String value : values(50)) {
                    producer.send(ProducerRecord.of("in", value));
                    while (!read.contains(value)) {
                        pollOnce(consumer).forEach(record -> read.add(record.valueText()));
                    }
                    switch (random.nextInt(3)) {
                        case 0 -> consumer.commit();
                        case 1 -> consumer.commitAsync().cancel(true);
                        default -> {}
                    }
                }
                pollOnce(consumer); // Confirms the last record, so that closing commits it.
            }
        });

        assertThat(read).isEqualTo(values(50));
        assertThat(committed()).isEqualTo(50);
    }

    private static List<ConsumerRecord> pollOnce(Consumer consumer) {
        try {
            return consumer.poll(POLL);
        } catch (CancellationException interruptedTwice) {
            return List.of();
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    void aWorkerThatClosesWithAnInterruptKeepsItsAcknowledgements() throws Exception {
        write(200);
        cluster.queues().create(NewQueue.of(name, "in"));
        List<CompletableFuture<Void>> acks = new ArrayList<>();

        underInterrupts(() -> {
            try (QueueConsumer worker = cluster.queue(name)) {
                while (acks.size() < 200) {
                    Thread.interrupted();
                    worker.receive(POLL).stream().map(Delivery::ack).forEach(acks::add);
                }
                Thread.currentThread().interrupt();
            }
        });

        assertThat(acks).allSatisfy(ack -> assertThat(ack).isCompleted());
    }

    @Test
    void anInterruptBetweenTwoRecordsDoesNotStopAWorker() throws Exception {
        cluster.queues().create(NewQueue.of(name, "in"));
        QueueConsumer worker = cluster.queue(name);
        Set<Thread> handlers = ConcurrentHashMap.newKeySet();
        Thread working =
                Thread.ofPlatform().start(() -> worker.process(2, delivery -> handlers.add(Thread.currentThread())));

        for (int round = 0; round < 3; round++) {
            write(5);
            Eventually.holds(
                    PATIENCE,
                    "the queue is empty",
                    () -> !working.isAlive() || cluster.queues().describe(name).lag() == 0);
            assertThat(working.isAlive()).isTrue();
            handlers.forEach(Thread::interrupt);
        }

        working.interrupt();
        working.join();
        assertThat(worker.isClosed()).isTrue();
    }

    @Test
    void anInterruptedCloseLetsAStageFinishItsTransaction() throws Exception {
        write(1);
        ExactlyOnceStage stage = cluster.stage(name);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> running = CompletableFuture.runAsync(() -> stage.run(List.of("in"), record -> {
            begun.complete(null);
            new CompletableFuture<>()
                    .completeOnTimeout(null, 300, TimeUnit.MILLISECONDS)
                    .join();
            return List.of();
        }));
        begun.join();

        underInterrupts(stage::close);

        running.join();
        assertThat(committed()).isEqualTo(1);
    }

    /** Runs the program on a thread that is interrupted about once in a millisecond. */
    private static void underInterrupts(Runnable program) throws InterruptedException {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform()
                .daemon()
                .start(() -> ended.completeAsync(
                        () -> {
                            program.run();
                            return null;
                        },
                        Runnable::run));
        Random pauses = new Random(SEED);
        while (!ended.isDone() && !Thread.currentThread().isInterrupted()) {
            thread.interrupt();
            LockSupport.parkNanos(pauses.nextInt(2_000_000));
        }
        thread.join();
        ended.join();
    }

    private static List<String> values(int count) {
        return IntStream.range(0, count).mapToObj(number -> "record " + number).toList();
    }

    private void write(int count) {
        try (Producer producer = cluster.producer()) {
            values(count).forEach(value -> producer.send(ProducerRecord.of("in", value)));
        }
    }

    private List<String> written() {
        try (Consumer consumer = cluster.consumer()) {
            consumer.assign(IN);
            long end = consumer.endOffsets(List.of(IN)).get(IN);
            List<String> values = new ArrayList<>();
            while (consumer.position(IN) < end) {
                consumer.poll(POLL).forEach(record -> values.add(record.valueText()));
            }
            return values;
        }
    }

    private long committed() {
        try (Consumer consumer = cluster.consumer(name)) {
            return consumer.committed(Set.of(IN)).get(IN).offset();
        }
    }
}
