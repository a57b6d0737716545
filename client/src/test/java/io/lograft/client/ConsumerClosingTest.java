package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.client.serde.DeserializationException;
import io.lograft.client.serde.Serdes;
import io.lograft.client.serde.TypedConsumer;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What each way of closing does with a poll that the application has not confirmed. The topic has ten records. */
@Timeout(60)
@Tag("slow")
class ConsumerClosingTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final String TEN_LEFT = "10 records of the last poll will be delivered again";
    private static final String ONE_LEFT = "1 record of the last poll will be delivered again";

    private final FakeCluster fake = new FakeCluster(1);
    private final Lograft cluster = Lograft.connect(fake.bootstrap());
    private final Consumer consumer = cluster.consumer("billing");
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final ExecutorService other = Executors.newSingleThreadExecutor();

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
        consumer.subscribe("orders").onWarning(warnings::add);
    }

    @AfterEach
    void close() {
        Thread.interrupted();
        other.shutdownNow();
        cluster.close();
        fake.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"the consumer", "the connection", "unsubscribe", "with an interrupt"})
    void noWayOfLeavingConfirmsAList(String way) {
        copyOfFirstPoll();

        close(way);

        assertCommitted(0, TEN_LEFT);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 10})
    void aSeekConfirmsNoRecordBeforeItsTarget(long target) {
        copyOfFirstPoll();
        consumer.seek(ORDERS, target);

        consumer.close();

        assertCommitted(0, target + " records of the last poll will be delivered again");
    }

    @Test
    void aCommitAfterASeekConfirmsTheRecordsBeforeItsTarget() {
        copyOfFirstPoll();
        consumer.seek(ORDERS, 5);
        consumer.commit();

        consumer.close();

        assertCommitted(5);
    }

    @Test
    void aBatchHandlerThatSeeksAndThenFailsCommitsNothingOfItsList() {
        assertThatThrownBy(() -> consumer.processBatches(10, _ -> {
                    consumer.seek(ORDERS, 5);
                    consumer.commit();
                    throw new IllegalStateException("the database is down");
                }))
                .hasMessage("the database is down");

        assertCommitted(0);
    }

    @Test
    void theSkipOfARecordThatCannotBeDeserializedIsCommitted() {
        TypedConsumer<String, String> typed = new TypedConsumer<>(consumer, Serdes.string(), (_, _) -> {
            throw new IllegalArgumentException("not an order");
        });
        assertThatThrownBy(() -> firstOf(() -> typed.poll(SHORT)))
                .isInstanceOfSatisfying(DeserializationException.class, typed::skip);

        consumer.close();

        assertCommitted(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"poll", "commit", "commitAsync"})
    void aConfirmedListCausesNoWarning(String call) {
        copyOfFirstPoll();
        switch (call) {
            case "poll" -> consumer.poll(Duration.ZERO);
            case "commit" -> consumer.commit();
            default -> consumer.commitAsync().join();
        }

        closeInAnotherThread("the consumer");

        assertCommitted(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"the consumer", "the connection"})
    void anotherThreadCommitsNothingOfAListThatIsBeingHandled(String way) {
        copyOfFirstPoll();

        closeInAnotherThread(way);

        assertCommitted(0, TEN_LEFT);
    }

    @Test
    void anotherThreadCommitsNothingOfATypedListThatIsBeingHandled() {
        TypedConsumer<String, String> typed = new TypedConsumer<>(consumer, Serdes.string(), Serdes.string());
        firstOf(() -> typed.poll(SHORT)).clear();

        closeInAnotherThread("the consumer");

        assertCommitted(0, TEN_LEFT);
    }

    @Test
    void anotherThreadDoesNotCommitTheRecordOfARunningLoop() {
        for (ConsumerRecord record : consumer.records()) {
            if (record.offset() == 4) {
                closeInAnotherThread("the consumer");
            }
        }

        assertCommitted(4, ONE_LEFT);
    }

    @Test
    void aPollDuringAnotherThreadsCloseConfirmsTheList() throws InterruptedException {
        copyOfFirstPoll();
        Thread closer = new Thread(cluster::close);
        closer.start();
        while (!consumer.lifecycle().isEnding()) {
            Thread.onSpinWait();
        }

        assertThatThrownBy(() -> consumer.poll(SHORT)).hasMessage("the consumer is closed");
        closer.join();

        assertCommitted(10);
    }

    /** A shutdown hook ends a poll loop, whose try-with-resources then closes the consumer too. */
    @Test
    void aCloseWaitsForAnotherThreadsCloseToCommit() throws InterruptedException {
        Thread hook = new Thread(cluster::close);
        consumer.subscribe(List.of("orders"), new RebalanceListener() {
            @Override
            public void onRevoked(Set<TopicPartition> partitions) {
                hook.start();
                try {
                    hook.join(1_500);
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
                consumer.commit(Map.of(ORDERS, OffsetAndMetadata.of(7)));
            }
        });
        copyOfFirstPoll();
        consumer.commit();

        consumer.close();
        hook.join();

        assertCommitted(7);
    }

    @Test
    void givingUpAssignedPartitionsCommitsNothingAndDoesNotWarn() {
        consumer.unsubscribe();
        consumer.assign(ORDERS);
        copyOfFirstPoll();

        consumer.unsubscribe();

        assertThat(fake.groups.commits()).isEmpty();
        assertThat(warnings).isEmpty();
    }

    @Test
    void theListOfAThreadThatHasEndedIsNotCommitted() throws InterruptedException {
        Thread poller = new Thread(this::copyOfFirstPoll);
        poller.start();
        poller.join();

        consumer.close();

        assertCommitted(0, TEN_LEFT);
    }

    @Test
    void theListOfAnExecutorsFinishedTaskIsNotCommitted() {
        CompletableFuture.runAsync(this::copyOfFirstPoll, other).join();

        consumer.close();

        assertCommitted(0, TEN_LEFT);
    }

    @Test
    void aStreamOfAllRecordsThatThrowsLeavesItsRecord() {
        assertThatThrownBy(() -> StreamSupport.stream(consumer.records().spliterator(), false)
                        .anyMatch(record -> 100 / (record.offset() - 4) == 0))
                .isInstanceOf(ArithmeticException.class);

        consumer.close();

        assertCommitted(4, ONE_LEFT);
    }

    @Test
    void theRecordAtWhichALoopOverAllRecordsIsLeftIsNotCommitted() {
        for (ConsumerRecord record : consumer.records()) {
            if (record.offset() == 4) {
                break;
            }
        }

        consumer.close();

        assertCommitted(4, ONE_LEFT);
    }

    @Test
    void aCommitLeavesOutARecordThatTheIteratorHasOnlyAnnounced() {
        Iterator<ConsumerRecord> records = consumer.records().iterator();
        for (int count = 0; records.hasNext() && count < 4; count++) {
            records.next();
        }

        consumer.commit();

        assertCommitted(4);
    }

    @Test
    void aConsumerThatCommitsAutomaticallyHasNoPublisher() {
        assertThatThrownBy(consumer::publisher)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("processBatches");
    }

    private void copyOfFirstPoll() {
        assertThat(new ArrayList<>(firstOf(() -> consumer.poll(SHORT)))).hasSize(10);
    }

    private static <T> List<T> firstOf(Supplier<List<T>> poll) {
        List<T> records = List.of();
        while (records.isEmpty()) {
            records = poll.get();
        }
        return records;
    }

    private void closeInAnotherThread(String way) {
        CompletableFuture.runAsync(() -> close(way), other).join();
    }

    private void close(String way) {
        switch (way) {
            case "the consumer" -> consumer.close();
            case "unsubscribe" -> consumer.unsubscribe();
            case "the connection" -> cluster.close();
            default -> {
                Thread.currentThread().interrupt();
                cluster.close();
                assertThat(Thread.interrupted()).isTrue();
            }
        }
    }

    private void assertCommitted(long offset) {
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(offset);
        assertThat(warnings).isEmpty();
    }

    private void assertCommitted(long offset, String warning) {
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(offset);
        assertThat(warnings).singleElement().asString().startsWith(warning);
    }
}
