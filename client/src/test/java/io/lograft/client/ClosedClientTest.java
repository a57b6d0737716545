package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import io.lograft.client.fake.FakeCluster;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No thread waits for ever for a client that another one closes, as happens when an application shuts down. */
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // The SDK's waits ignore an interrupt.
class ClosedClientTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private FakeCluster fake;
    private Lograft cluster;

    @BeforeEach
    void connect() {
        fake = new FakeCluster(1);
        fake.createTopic("orders", 1);
        cluster = Lograft.connect(fake.bootstrap());
    }

    @AfterEach
    void close() {
        cluster.close();
        fake.close();
    }

    /** One for each way that a call takes to the brokers. */
    static List<Named<Function<Admin, ?>>> calls() {
        return List.of(
                named("any broker", Admin::listTopics),
                named("long-running", admin -> admin.addVoter(4, Duration.ofMinutes(1))),
                named(
                        "in parts",
                        admin -> admin.reassignPartitions(
                                Map.of(PARTITION, List.of(1)), ReassignmentOptions.unlimited())),
                named("the leaders", admin -> admin.endOffsets(List.of(PARTITION))),
                named("one leader", admin -> admin.appendAtOffset(PARTITION, ByteBuffer.allocate(0))),
                named("a coordinator", admin -> admin.groups().committed("billing")),
                named("every broker", admin -> admin.groups().list()));
    }

    @ParameterizedTest
    @MethodSource("calls")
    void aCallAfterwardsFails(Function<Admin, ?> call) {
        cluster.close();

        assertThatThrownBy(() -> call.apply(cluster.admin()))
                .isInstanceOf(LograftException.class)
                .hasMessageContainingAll("UNAVAILABLE", "the client is closed");
    }

    @Test
    void callsThatAreUnderWayFail() {
        fake.kill(1);
        List<CompletableFuture<?>> calls = List.of(
                cluster.admin().listTopicsAsync(),
                cluster.admin().groups().listAsync(),
                cluster.admin().groups().deleteAsync("billing"));

        cluster.close();

        assertThat(calls)
                .allSatisfy(call -> assertThatThrownBy(call::join)
                        .cause()
                        .isInstanceOfSatisfying(
                                LograftException.class,
                                failure -> assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE)));
    }

    @Test
    void aFlushAfterwardsHasNothingToWaitFor() {
        Producer producer = cluster.producer();
        CompletableFuture<RecordMetadata> sent = producer.send(ProducerRecord.of("orders", "v"));
        cluster.close();

        producer.flush();
        producer.close();

        assertThat(sent).isCompleted();
    }

    @Test
    void theSecondToCloseAProducerReturnsNoSoonerThanItsRecordsAreDecided() {
        fake.moveLeader(PARTITION, -1);
        Producer producer =
                cluster.producer(ProducerOptions.builder().recordBytesMax(1_000).build());
        CompletableFuture<RecordMetadata> sent = producer.send(ProducerRecord.of("orders", "v"));
        CompletableFuture<Void> first = CompletableFuture.runAsync(producer::close);
        // A record that is too large is refused at once, and the reason tells whether closing has begun.
        ProducerRecord large = ProducerRecord.of("orders", new byte[2_000]);
        while (producer.send(large)
                .handle((written, failure) -> failure.getMessage())
                .join()
                .contains("limit")) {
            Thread.onSpinWait();
        }

        producer.close(Duration.ZERO);

        assertThat(sent).isCompletedExceptionally();
        first.join();
    }

    @Test
    void aRecordThatWaitedForItsTopicWhileTheProducerClosedFails() throws Exception {
        Producer producer = cluster.producer();
        FutureTask<CompletableFuture<RecordMetadata>> send =
                new FutureTask<>(() -> producer.send(ProducerRecord.of("later", "v")));
        Thread sender = new Thread(send);
        sender.start();
        while (sender.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        producer.close();

        fake.createTopic("later", 1);

        // At once: the connection may end next, and then nothing would tell the record its outcome.
        assertThat(send.get()).isCompletedExceptionally();
    }

    @Test
    void aClosedProducerIsForgottenOnceAnotherIsMade() {
        WeakReference<Producer> closed = new WeakReference<>(cluster.producer());
        closed.get().close();

        cluster.producer();
        System.gc();

        assertThat(closed.get()).isNull();
    }
}
