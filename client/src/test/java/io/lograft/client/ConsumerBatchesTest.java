package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.Fault;
import io.lograft.client.serde.DeserializationException;
import io.lograft.client.serde.Serdes;
import io.lograft.client.serde.TypedConsumer;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code processBatches} commits. The topic has ten records in one batch, so lists of four begin at 0, 4 and 8. */
@Timeout(60)
@Tag("slow")
class ConsumerBatchesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final ProducerRecord INVOICE = ProducerRecord.of("invoices", "an invoice");
    private static final ProducerOptions LINGERING = ProducerOptions.builder()
            .linger(Duration.ofMillis(100))
            .lingerMin(Duration.ofMillis(100))
            .build();

    private final FakeCluster fake = new FakeCluster(1);
    private final Lograft cluster = Lograft.connect(fake.bootstrap());
    private final Consumer consumer = cluster.consumer("billing");
    private final List<String> warnings = new ArrayList<>();

    @BeforeEach
    void writeOneBatch() {
        fake.createTopic("orders", 1);
        fake.createTopic("invoices", 1);
        write(0);
        consumer.onWarning(warnings::add);
    }

    /** A connection of its own knows of a partition that was just added. */
    private void write(int partition) {
        try (Lograft own = Lograft.connect(fake.bootstrap());
                Producer producer = own.producer(ProducerOptions.builder()
                        .linger(Duration.ofSeconds(10))
                        .lingerMin(Duration.ofSeconds(10))
                        .build())) {
            for (int i = 0; i < 10; i++) {
                producer.send(ProducerRecord.of("orders", "order " + i).withPartition(partition));
            }
        }
        assertThat(fake.records(new TopicPartition("orders", partition))).hasSize(10);
    }

    @AfterEach
    void close() {
        Thread.interrupted();
        cluster.close();
        fake.close();
        assertThat(warnings).isEmpty();
    }

    @Test
    void eachListThatHasReturnedIsCommitted() {
        List<Integer> sizes = new ArrayList<>();

        consumer.subscribe("orders").processBatches(4, records -> {
            sizes.add(records.size());
            if (first(records) == 8) {
                consumer.close();
            }
            records.clear();
        });

        assertThat(sizes).containsExactly(4, 4, 2);
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(10);
    }

    @Test
    void aCommitInTheHandlerLeavesOutItsList() {
        assertThatThrownBy(() -> consumer.subscribe("orders").processBatches(4, records -> {
                    consumer.commit();
                    if (first(records) == 4) {
                        throw new IOException("the database is down");
                    }
                }))
                .hasRootCauseMessage("the database is down");

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(4);
    }

    @Test
    void anExceptionCommitsOnlyTheEarlierLists() {
        assertThatThrownBy(() -> consumer.subscribe("orders").processBatches(4, records -> {
                    if (List.copyOf(records).get(0).offset() == 4) {
                        throw new IOException("the database is down");
                    }
                }))
                .hasRootCauseMessage("the database is down");

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(4);
        assertThat(fake.groups.memberCount()).isZero();
    }

    @Test
    void anInterruptedListIsNotCommitted() {
        consumer.subscribe("orders").processBatches(4, records -> {
            if (first(records) == 4) {
                Thread.currentThread().interrupt();
                new CountDownLatch(1).await();
            }
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(4);
    }

    @Test
    void aHandlerThatClosesTheConnectionHasNotFinishedItsList() {
        consumer.subscribe("orders").processBatches(4, records -> {
            if (first(records) == 4) {
                cluster.close();
            }
        });

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(4);
    }

    @Test
    void anotherThreadsCloseWaitsForTheList() throws InterruptedException {
        Thread closer = new Thread(cluster::close);

        consumer.subscribe("orders").processBatches(4, records -> {
            closer.start();
            while (closer.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            cluster.producer().send(INVOICE);
        });
        closer.join();

        assertThat(fake.records(new TopicPartition("invoices", 0))).hasSize(1);
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ignored", "cancelled", "completed", "with a callback that throws"})
    void aFailedSendLeavesItsListUncommittedInEachPartition(String kind) {
        fake.addPartitions("orders", 2);
        write(1);
        fake.faults(partition -> Fault.RECORD_TOO_LARGE);
        Producer producer = cluster.producer(LINGERING);
        AtomicLongArray handledEnds = new AtomicLongArray(2);
        List<ConsumerRecord> failed = new ArrayList<>();

        assertThatThrownBy(() -> consumer.subscribe("orders").processBatches(7, records -> {
                    if (failed.isEmpty() && records.stream().anyMatch(record -> record.offset() == 9)) {
                        failed.addAll(records);
                        send(producer, kind);
                    } else if (failed.isEmpty()) {
                        records.forEach(record -> handledEnds.set(record.partition(), record.offset() + 1));
                    } else {
                        consumer.close();
                    }
                }))
                .isInstanceOf(LograftException.class);

        assertThat(failed)
                .allSatisfy(record -> assertThat(fake.groups.committed(record.topicPartition()))
                        .isEqualTo(handledEnds.get(record.partition())));
    }

    private static void send(Producer producer, String kind) {
        if (kind.startsWith("with a callback")) {
            producer.send(INVOICE, (written, failure) -> {
                throw failure;
            });
            return;
        }
        CompletableFuture<RecordMetadata> sent = producer.send(INVOICE);
        if (kind.equals("cancelled")) {
            sent.cancel(true);
        } else if (kind.equals("completed")) {
            sent.complete(null);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ignored", "cancelled", "completed", "with a callback"})
    void aCommitWaitsForTheSendsOfItsList(String kind) {
        Producer producer = cluster.producer(LINGERING);

        consumer.subscribe("orders").processBatches(4, records -> {
            if (kind.equals("with a callback")) {
                producer.send(INVOICE, (written, failure) -> {});
            } else {
                send(producer, kind);
            }
            consumer.close();
        });

        assertThat(fake.records(new TopicPartition("invoices", 0))).hasSize(1);
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(4);
    }

    @Test
    void aRebalanceCommitsTheListsThatHaveReturned() throws InterruptedException {
        fake.addPartitions("orders", 2);
        write(1);
        Producer producer = cluster.producer(LINGERING);
        CountDownLatch handled = new CountDownLatch(20);
        CompletableFuture<Void> first = CompletableFuture.runAsync(
                () -> consumer.subscribe("orders").processBatches(4, records -> {
                    records.forEach(record -> producer.send(INVOICE));
                    records.forEach(record -> handled.countDown());
                }),
                task -> new Thread(task).start());
        handled.await();

        Consumer second = cluster.consumer("billing").subscribe("orders");
        while (second.assignment().isEmpty()) {
            assertThat(second.poll(Duration.ofMillis(20))).isEmpty();
        }

        assertThat(second.position(second.assignment().iterator().next())).isEqualTo(10);
        consumer.close();
        first.join();
        assertThat(fake.records(new TopicPartition("invoices", 0))).hasSize(20);
    }

    @Test
    void aListThatOutlastsThePollIntervalComesAgainInShorterLists() {
        Consumer slow = cluster.consumer(
                "billing",
                ConsumerOptions.builder()
                        .maxPollInterval(Duration.ofMillis(1_500))
                        .build());
        List<List<Long>> lists = new ArrayList<>();

        slow.subscribe("orders").processBatches(10, records -> {
            lists.add(records.stream().map(ConsumerRecord::offset).toList());
            while (lists.size() == 1 && fake.groups.memberCount() > 0) {
                LockSupport.parkNanos(1_000_000);
            }
            if (lists.size() > 1 && records.get(records.size() - 1).offset() == 9) {
                slow.close();
            }
        });

        assertThat(lists.get(0)).hasSize(10);
        assertThat(lists.get(1)).hasSizeLessThanOrEqualTo(5);
        assertThat(lists.stream().skip(1).flatMap(List::stream)).containsExactlyElementsOf(lists.get(0));
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(10);
    }

    @Test
    void theRecordsBeforeAnUndecodableOneAreHandledAndCommitted() {
        List<Long> handled = new ArrayList<>();

        assertThatThrownBy(() -> failingAtSix()
                        .processBatches(
                                4,
                                orders -> orders.forEach(
                                        order -> handled.add(order.record().offset()))))
                .isInstanceOfSatisfying(
                        DeserializationException.class,
                        e -> assertThat(e.offset()).isEqualTo(6));

        assertThat(handled).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(6);
    }

    @Test
    void aTypedListThatFailsBeforeAnUndecodableRecordIsNotCommitted() {
        assertThatThrownBy(() -> failingAtSix().processBatches(4, orders -> {
                    if (orders.size() == 2) {
                        throw new IOException("the database is down");
                    }
                }))
                .hasRootCauseMessage("the database is down");

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(4);
    }

    @Test
    void aListMustHaveRoomForARecord() {
        assertThatThrownBy(() -> consumer.processBatches(0, records -> {})).hasMessage("maxRecords 0 is not positive");
    }

    private TypedConsumer<String, Integer> failingAtSix() {
        return new TypedConsumer<>(
                consumer.subscribe("orders"), Serdes.string(), (topic, bytes) -> 1 / (bytes[bytes.length - 1] - '6'));
    }

    private static long first(List<ConsumerRecord> records) {
        return records.get(0).offset();
    }
}
