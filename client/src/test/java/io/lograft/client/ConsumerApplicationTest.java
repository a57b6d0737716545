package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.client.serde.DeserializationException;
import io.lograft.client.serde.Serdes;
import io.lograft.client.serde.TypedConsumer;
import io.lograft.client.serde.TypedConsumerRecord;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a group's consumer commits when its application fails, stops early or is stopped. The topic has ten records. */
@Timeout(60)
class ConsumerApplicationTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration SHORT = Duration.ofMillis(20);

    private final FakeCluster fake = new FakeCluster(1);
    private final Lograft cluster = Lograft.connect(fake.bootstrap());

    /** A way to use the list of a poll. */
    record Use(String name, java.util.function.Consumer<List<ConsumerRecord>> program) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static final class HandlerFailure extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @BeforeEach
    void writeOneBatch() {
        fake.createTopic("orders", 1);
        try (Producer producer = cluster.producer(ProducerOptions.builder()
                .linger(Duration.ofSeconds(10))
                .lingerMin(Duration.ofSeconds(10))
                .build())) {
            for (int i = 0; i < 10; i++) {
                producer.send(ProducerRecord.of("orders", "order " + i));
            }
        }
    }

    @AfterEach
    void close() {
        Thread.interrupted();
        cluster.close();
        fake.close();
    }

    static Stream<Use> uses() {
        return Stream.of(
                new Use("a whole loop", records -> loop(records, -1)),
                new Use("a loop that throws", records -> loop(records, 4)),
                new Use("a loop that throws at once", records -> loop(records, 0)),
                new Use("a loop that is left at its last record", records -> loop(records, 9)),
                new Use("forEach that throws", records -> records.forEach(record -> failAt(record, 4))),
                new Use("forEach that throws last", records -> records.forEach(record -> failAt(record, 9))),
                new Use("a stream that throws", records -> records.stream().forEach(record -> failAt(record, 4))),
                new Use("a parallel stream", records -> records.parallelStream().forEach(ConsumerRecord::offset)),
                new Use("an index that throws", records -> {
                    for (int i = 0; i < records.size(); i++) {
                        failAt(records.get(i), 4);
                    }
                }),
                new Use("a stream that throws last", records -> records.stream().forEach(record -> failAt(record, 9))),
                new Use(
                        "a parallel stream that throws",
                        records -> records.parallelStream().forEach(record -> failAt(record, 9))),
                new Use(
                        "a stream that stops early",
                        records -> assertThat(records.stream().anyMatch(record -> record.offset() == 4))
                                .isTrue()),
                new Use("forEach that throws after a filter", records -> {
                    records.removeIf(record -> record.offset() % 2 == 0);
                    records.forEach(record -> failAt(record, 9));
                }),
                new Use("a copy", records -> loop(new ArrayList<>(records), -1)),
                new Use("a count", records -> assertThat(records.size()).isEqualTo(10)),
                new Use("a sort", records -> records.sort(Comparator.comparing(ConsumerRecord::valueText))),
                new Use("a filter in place", records -> records.removeIf(record -> record.offset() % 2 == 0)),
                new Use("a failure before the loop", records -> {}));
    }

    @ParameterizedTest
    @MethodSource("uses")
    void closingCommitsNothingOfTheLastList(Use use) {
        try (Consumer consumer = subscribe()) {
            ignoringFailure(() -> use.program().accept(firstPoll(consumer)));
        }

        assertThat(fake.groups.committed(ORDERS)).isZero();
    }

    @Test
    void aRecordAtWhichForEachOfAllRecordsThrowsIsNotCommitted() {
        try (Consumer consumer = subscribe()) {
            ignoringFailure(() -> consumer.records().forEach(record -> failAt(record, 4)));
        }

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(4);
    }

    @Test
    void aListenersCommitDuringTheCloseLeavesTheLastListOutToo() {
        Consumer consumer = cluster.consumer(
                "billing", ConsumerOptions.builder().autoCommit(Duration.ZERO).build());
        consumer.subscribe(List.of("orders"), new RebalanceListener() {
            @Override
            public void onRevoked(Set<TopicPartition> partitions) {
                consumer.commit();
            }
        });
        ignoringFailure(() -> loop(firstPoll(consumer), 4));

        cluster.close();

        assertThat(fake.groups.committed(ORDERS)).isZero();
    }

    static Stream<Use> loopsThatThrowAtTheFifthRecord() {
        return uses().filter(use -> use.name().matches("(a loop|forEach|a stream|an index) that throws"));
    }

    @ParameterizedTest
    @MethodSource("loopsThatThrowAtTheFifthRecord")
    void aProgramThatCatchesAFailureContinuesWithTheNextRecord(Use use) {
        Consumer consumer = subscribe();
        ignoringFailure(() -> use.program().accept(firstPoll(consumer)));

        assertThat(firstPoll(consumer)).extracting(ConsumerRecord::offset).containsExactly(5L, 6L, 7L, 8L, 9L);
    }

    @Test
    void aLoopThatPausesAndPollsToStayInItsGroupGetsNoRecordTwice() {
        Consumer consumer = cluster.consumer(
                "billing",
                ConsumerOptions.builder().autoCommit(Duration.ofNanos(1)).build());
        List<ConsumerRecord> records = firstPoll(consumer.subscribe("orders"));
        consumer.pause(List.of(ORDERS));
        for (ConsumerRecord record : records) {
            assertThat(consumer.poll(SHORT)).isEmpty();
            assertThat(fake.groups.committed(ORDERS)).isLessThanOrEqualTo(record.offset() + 1);
        }
        consumer.resume(List.of(ORDERS));

        assertThat(consumer.poll(SHORT)).isEmpty();
        assertThat(consumer.position(ORDERS)).isEqualTo(10);
    }

    @Test
    void closingDoesNotTakeBackTheProgramsOwnCommit() {
        try (Consumer consumer = subscribe()) {
            assertThat(firstPoll(consumer).iterator().next().offset()).isZero();
            consumer.commit();
        }

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(1);
    }

    @Test
    void aSeekAfterAFailureDecidesWhereReadingContinues() {
        Consumer consumer = subscribe();
        ignoringFailure(() -> loop(firstPoll(consumer), 4));
        consumer.seek(ORDERS, 8);

        assertThat(firstPoll(consumer)).extracting(ConsumerRecord::offset).containsExactly(8L, 9L);
    }

    @Test
    void aCommitInsideALoopCoversTheCurrentRecord() {
        Consumer consumer = subscribe();
        for (ConsumerRecord record : firstPoll(consumer)) {
            consumer.commit();
            assertThat(fake.groups.committed(ORDERS)).isEqualTo(record.offset() + 1);
        }
    }

    @Test
    void aCommitBeforeTheLoopCoversThePoll() {
        try (Consumer consumer = subscribe()) {
            firstPoll(consumer);
            consumer.commit();
        }

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(10);
    }

    @Test
    void skippingAnUndecodableRecordSkipsNoUnseenOneBeforeIt() {
        TypedConsumer<String, Long> consumer = new TypedConsumer<>(subscribe(), Serdes.string(), (topic, bytes) -> {
            if (bytes[bytes.length - 1] == '5') {
                throw new HandlerFailure();
            }
            return 0L;
        });
        List<Long> seen = new ArrayList<>();
        while (!seen.contains(9L)) {
            try {
                consumer.poll(SHORT).stream()
                        .findFirst()
                        .ifPresent(first -> seen.add(first.record().offset()));
            } catch (DeserializationException e) {
                consumer.skip(e);
            }
        }

        assertThat(seen).containsExactly(0L, 1L, 2L, 3L, 4L, 6L, 7L, 8L, 9L);
    }

    @Test
    void aCallbackMayCloseAConsumerWhoseHandlerStillSends() {
        fake.createTopic("invoices", 1);
        Producer quick = cluster.producer();
        Producer lingering = cluster.producer(ProducerOptions.builder()
                .linger(Duration.ofMillis(300))
                .lingerMin(Duration.ofMillis(300))
                .build());
        Consumer consumer = subscribe();

        consumer.process(record -> {
            if (record.offset() == 0) {
                lingering.send(ProducerRecord.of("invoices", "late"));
                return;
            }
            CountDownLatch closed = new CountDownLatch(1);
            quick.send(ProducerRecord.of("invoices", "early"), (written, failure) -> {
                consumer.close();
                closed.countDown();
            });
            closed.await();
        });

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(2);
    }

    @Test
    void aTypedConsumerCommitsByWhatIsTakenOutOfItsOwnList() {
        try (TypedConsumer<String, String> consumer =
                cluster.consumer("billing", Serdes.string(), Serdes.string()).subscribe("orders")) {
            assertThatThrownBy(() -> {
                        while (true) {
                            for (TypedConsumerRecord<String, String> order : consumer.poll(SHORT)) {
                                failAt(order.record(), 4);
                            }
                        }
                    })
                    .isInstanceOf(HandlerFailure.class);
            consumer.commit();
        }

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(5);
    }

    @Test
    void processThrowsWhatItsHandlerThrowsAndCommitsTheRecordsBefore() {
        Consumer consumer = subscribe();

        assertThatThrownBy(() -> consumer.process(record -> {
                    if (record.offset() == 9) {
                        throw new IOException("the database is down");
                    }
                }))
                .isInstanceOf(CompletionException.class)
                .hasRootCauseMessage("the database is down");

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(9);
        assertThat(fake.groups.memberCount()).isZero();
    }

    @Test
    void aHandlerThatClosesItsConsumerHasItsRecordCommittedEvenWithoutAutoCommit() {
        Consumer consumer = cluster.consumer(
                "billing", ConsumerOptions.builder().autoCommit(Duration.ZERO).build());

        consumer.subscribe("orders").process(record -> {
            if (record.offset() == 4) {
                consumer.close();
            }
        });

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(5);
    }

    @Test
    void closingTheClusterLetsTheHandlerWriteItsResult() throws InterruptedException {
        fake.createTopic("invoices", 1);
        Consumer consumer = subscribe();
        Thread closer = new Thread(cluster::close);

        consumer.process(record -> {
            closer.start();
            while (closer.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            cluster.producer().send(ProducerRecord.of("invoices", "an invoice"));
        });
        closer.join();

        assertThat(fake.records(new TopicPartition("invoices", 0))).hasSize(1);
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(1);
    }

    @Test
    void aRecordWhoseResultIsNotWrittenIsNotCommitted() {
        fake.createTopic("invoices", 1);
        Producer producer = cluster.producer();

        assertThatThrownBy(() -> subscribe()
                        .process(record -> producer.send(ProducerRecord.of("invoices", "an invoice")
                                .withPartition(record.offset() == 4 ? 7 : 0))))
                .isInstanceOf(LograftException.class);

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(4);
    }

    @Test
    void anInterruptEndsProcessWithoutCommittingTheInterruptedRecord() {
        subscribe().process(record -> {
            if (record.offset() == 4) {
                Thread.currentThread().interrupt();
                new CountDownLatch(1).await();
            }
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(4);
    }

    @Test
    void aLoopThatIgnoresAnInterruptEndsAtItsNextPoll() {
        Consumer consumer = subscribe();
        loop(firstPoll(consumer), -1);
        Thread.currentThread().interrupt();

        assertThat(consumer.poll(Duration.ofMinutes(1))).isEmpty();
        assertThatThrownBy(() -> consumer.poll(Duration.ofMinutes(1))).isInstanceOf(CancellationException.class);
    }

    @Test
    void aPollMayWaitForEver() {
        assertThat(subscribe().poll(Duration.ofSeconds(Long.MAX_VALUE))).hasSize(10);
    }

    @Test
    void theListenerIsWarnedOfRecordsThatWereDeletedUnread() {
        try (Consumer first = subscribe()) {
            ignoringFailure(() -> loop(firstPoll(first), 1));
            first.commit();
        }
        fake.deleteRecordsBelow(ORDERS, 10);
        CompletableFuture<String> warning = new CompletableFuture<>();
        Consumer second = subscribe();
        second.onWarning(warning::complete);

        while (!warning.isDone()) {
            assertThat(second.poll(SHORT)).isEmpty();
        }

        assertThat(warning.join()).contains("orders-0: offset 2 does not exist any more; reading continues at 10");
    }

    private Consumer subscribe() {
        return cluster.consumer("billing").subscribe("orders");
    }

    private static List<ConsumerRecord> firstPoll(Consumer consumer) {
        List<ConsumerRecord> records = List.of();
        while (records.isEmpty()) {
            records = consumer.poll(SHORT);
        }
        return records;
    }

    private static void loop(List<ConsumerRecord> records, long failingOffset) {
        for (ConsumerRecord record : records) {
            failAt(record, failingOffset);
        }
    }

    private static void failAt(ConsumerRecord record, long failingOffset) {
        if (record.offset() == failingOffset) {
            throw new HandlerFailure();
        }
    }

    private static void ignoringFailure(Runnable program) {
        try {
            program.run();
        } catch (HandlerFailure expected) {
            // The tests look at what is committed or polled afterwards.
        }
    }
}
