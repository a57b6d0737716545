package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the commits of a group's consumer depend on the sends of the thread that polls. The topic has one record. */
@Timeout(60)
@Tag("slow")
class ConsumerPollLoopSendsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition INVOICES = new TopicPartition("invoices", 0);
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final Map<TopicPartition, OffsetAndMetadata> END = Map.of(ORDERS, OffsetAndMetadata.of(1));

    private final FakeCluster fake = new FakeCluster(1);
    private final Lograft cluster = Lograft.connect(fake.bootstrap());
    private final Producer producer = cluster.producer(ProducerOptions.builder()
            .linger(Duration.ofMillis(200))
            .lingerMin(Duration.ofMillis(200))
            .build());

    @BeforeEach
    void writeOneRecord() {
        fake.createTopic("orders", 1);
        fake.createTopic("invoices", 1);
        cluster.producer().send(ProducerRecord.of("orders", "an order")).join();
    }

    @AfterEach
    void close() {
        cluster.close();
        fake.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "commit of offsets", "commitAsync", "poll and close"})
    void aCommitWaitsForTheSends(String way) {
        Consumer consumer = polled(cluster.consumer("billing"));
        producer.send(ProducerRecord.of("invoices", "an invoice"));

        commit(consumer, way);

        assertThat(fake.records(INVOICES)).hasSize(1);
        assertThat(fake.groups.committed(ORDERS)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "commit of offsets", "commitAsync"})
    void aCommitFailsAfterAFailedSendAndSoDoesEveryPoll(String way) {
        Consumer consumer = polled(cluster.consumer("billing"));
        var _ = failingSend();

        assertThatThrownBy(() -> commit(consumer, way))
                .isInstanceOf(LograftException.class)
                .hasMessageContaining("a send of the polling thread has failed");
        assertThatThrownBy(() -> consumer.poll(SHORT)).isInstanceOf(LograftException.class);
        consumer.close();

        assertThat(fake.groups.commits()).isEmpty();
    }

    @Test
    void thePollWhoseAutomaticCommitIsDueThrowsTheFailureOfASend() {
        Consumer consumer = polled(cluster.consumer(
                "billing",
                ConsumerOptions.builder().autoCommit(Duration.ofNanos(1)).build()));
        var _ = failingSend();

        assertThatThrownBy(() -> consumer.poll(SHORT)).isInstanceOf(LograftException.class);

        assertThat(fake.groups.committed(ORDERS)).isLessThan(1);
    }

    @Test
    void closingAfterAFailedSendCommitsNothingAndWarns() {
        Consumer consumer = polled(cluster.consumer("billing"));
        List<String> warnings = new CopyOnWriteArrayList<>();
        consumer.onWarning(warnings::add);
        var _ = failingSend();

        commit(consumer, "poll and close");

        assertThat(fake.groups.commits()).isEmpty();
        assertThat(warnings).singleElement().asString().contains("a send of the polling thread has failed");
    }

    @Test
    void aFailureThatTheApplicationHasSeenIsItsOwnToHandle() {
        Consumer consumer = polled(cluster.consumer("billing"));
        assertThatThrownBy(failingSend()::join).isInstanceOf(CompletionException.class);

        consumer.commit();

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(1);
    }

    @Test
    void aSendCountsForEachConsumerThatItsThreadPolls() {
        Consumer first = polled(cluster.consumer("billing"));
        Consumer second = cluster.consumer("shipping");
        second.assign(INVOICES);
        second.poll(Duration.ZERO);
        var _ = failingSend();

        assertThatThrownBy(first::commit).isInstanceOf(LograftException.class);
        assertThatThrownBy(second::commit).isInstanceOf(LograftException.class);
    }

    @Test
    void theSendsOfOtherThreadsDoNotCount() {
        Consumer consumer = polled(cluster.consumer("billing"));
        CompletableFuture.runAsync(this::failingSend, task -> new Thread(task).start())
                .join();

        consumer.commit();

        assertThat(fake.groups.committed(ORDERS)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "commit of offsets"})
    void aHandlersOwnCommitFailsAfterItsFailedSend(String way) {
        Consumer consumer = cluster.consumer("billing").subscribe("orders");

        assertThatThrownBy(() -> consumer.process(record -> {
                    var _ = failingSend();
                    commit(consumer, way);
                }))
                .isInstanceOf(LograftException.class);

        assertThat(fake.groups.committed(ORDERS)).isZero();
    }

    private CompletableFuture<RecordMetadata> failingSend() {
        return producer.send(ProducerRecord.of("invoices", "an invoice").withPartition(7));
    }

    private static Consumer polled(Consumer consumer) {
        consumer.subscribe("orders");
        List<ConsumerRecord> records = List.of();
        while (records.isEmpty()) {
            records = consumer.poll(SHORT);
        }
        return consumer;
    }

    private static void commit(Consumer consumer, String way) {
        switch (way) {
            case "commit" -> consumer.commit();
            case "commit of offsets" -> consumer.commit(END);
            case "commitAsync" -> consumer.commitAsync().join();
            default -> {
                consumer.poll(Duration.ZERO);
                consumer.close();
            }
        }
    }
}
