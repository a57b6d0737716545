package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.ExactlyOnceStage;
import io.lograft.client.GroupGeneration;
import io.lograft.client.Lograft;
import io.lograft.client.LograftMetrics;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionDescription;
import io.lograft.client.TransactionException;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.RawCalls;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.FetchOneResponse;
import io.lograft.proto.v1.IsolationLevel;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.wire.GrpcErrors;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions by the SDK and by the simple API, and what readers see of them. */
@Tag("clients")
class SdkTransactionsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ConsumerOptions MANUAL =
            ConsumerOptions.builder().autoCommit(Duration.ZERO).build();
    private static final TopicPartition IN = new TopicPartition("in", 0);
    private static final TopicPartition OUT = new TopicPartition("out", 0);

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    private Lograft cluster;

    @BeforeEach
    void connect() {
        cluster = Lograft.connect(shared.bootstrap());
        cluster.admin().createTopic(NewTopic.of("in").withPartitions(1));
        cluster.admin().createTopic(NewTopic.of("out").withPartitions(1));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void readersSeeCommittedRecordsUnlessTheyAskForAll() {
        TransactionalProducer producer = cluster.transactionalProducer("levels");
        producer.begin();
        send(producer, "in", "other");
        send(producer, "out", "committed");
        producer.commit();
        producer.begin();
        send(producer, "out", "aborted");
        producer.abort();
        producer.begin();
        long openOffset = send(producer, "out", "open");

        assertThat(read(OUT, Isolation.COMMITTED)).containsExactly("committed");
        assertThat(read(OUT, Isolation.UNCOMMITTED)).containsExactly("committed", "aborted", "open");
        awaitValues(IN, "other");
        assertThat(cluster.admin().endOffsets(List.of(OUT))).containsEntry(OUT, openOffset);
        assertThat(cluster.admin().transactions().openIn(OUT)).singleElement().satisfies(open -> {
            assertThat(open.transactionalId()).contains("levels");
            assertThat(open.firstOffset()).isEqualTo(openOffset);
        });
        assertThat(cluster.admin().transactions().listOpen())
                .extracting(TransactionDescription::transactionalId)
                .contains("levels");
        try (RawCalls calls = new RawCalls(shared.brokers().address(1))) {
            FetchOneRequest.Builder fetch = FetchOneRequest.newBuilder().setTopic("out");
            LogServiceGrpc.LogServiceBlockingStub log = LogServiceGrpc.newBlockingStub(calls.channel());
            assertThat(log.fetchOne(fetch.build()).getRecordsCount()).isEqualTo(1);
            assertThat(log.fetchOne(fetch.setOffset(openOffset + 1).build()).getRecordsCount())
                    .as("behind the start of the open transaction")
                    .isZero();
            FetchOneResponse aborted = log.fetchOne(fetch.setOffset(1).build());
            assertThat(aborted.getRecordsCount()).isZero();
            assertThat(aborted.getNextOffset()).isEqualTo(openOffset);
            assertThat(log.fetchOne(fetch.setIsolation(IsolationLevel.ISOLATION_LEVEL_UNCOMMITTED)
                                    .build())
                            .getRecords(0)
                            .getValue()
                            .toStringUtf8())
                    .isEqualTo("aborted");
        }

        assertThat(cluster.admin().transactions().abort("levels").partitions()).contains(OUT);
        assertFails(producer::commit, ErrorCode.TRANSACTION_ABORTED, TransactionException.Remedy.ABORT);
        producer.abort();
        producer.begin();
        send(producer, "out", "later");
        producer.commit();
        awaitValues(OUT, "committed", "later");
    }

    @Test
    void aSuccessorFencesTheProducerAndAFailedRecordFailsTheCommit() {
        TransactionalProducer zombie = cluster.transactionalProducer("fencing");
        zombie.begin();
        send(zombie, "out", "zombie");
        TransactionalProducer successor = cluster.transactionalProducer("fencing");
        assertFails(zombie::commit, ErrorCode.PRODUCER_FENCED, TransactionException.Remedy.GIVE_UP);

        successor.begin();
        send(successor, "out", "half");
        successor.send(ProducerRecord.of("out", "key", "lost").withPartition(9));
        assertFails(successor::commit, ErrorCode.UNKNOWN_PARTITION, TransactionException.Remedy.ABORT);
        successor.abort();
        successor.begin();
        send(successor, "out", "whole");
        successor.commit();
        awaitValues(OUT, "whole");
    }

    @Test
    void theNextMemberWaitsForPendingOffsetsAndTheFormerOneIsFenced() {
        write("a", "b");
        TransactionalProducer producer = cluster.transactionalProducer("pending");
        Map<TopicPartition, OffsetAndMetadata> afterA = Map.of(IN, OffsetAndMetadata.of(1));
        GroupGeneration former;
        try (Consumer first = cluster.consumer("pending", MANUAL).subscribe("in")) {
            firstRecord(first);
            former = first.groupGeneration(List.of(IN));
            producer.begin();
            producer.sendOffsets(first, afterA);
        }
        assertThat(cluster.admin().transactions().pendingIn("pending"))
                .singleElement()
                .satisfies(pending -> assertThat(pending.partitions()).containsExactly(IN));

        Consumer next = cluster.consumer("pending", MANUAL).subscribe("in");
        assertThat(next.poll(Duration.ofSeconds(1))).isEmpty();
        producer.commit();
        assertThat(firstRecord(next).offset()).isEqualTo(1);

        producer.begin();
        assertFails(
                () -> producer.sendOffsets(former, afterA),
                ErrorCode.UNKNOWN_MEMBER,
                TransactionException.Remedy.ABORT);
    }

    @Test
    void aStageRewindsAfterAnAbortAndCommitsPastTheLastMarker() {
        write("a", "b");
        TransactionalProducer source = cluster.transactionalProducer("source");
        source.begin();
        send(source, "in", "aborted");
        source.abort();
        AtomicBoolean isSabotaged = new AtomicBoolean();

        CompletableFuture<Void> run;
        try (ExactlyOnceStage stage = cluster.stage("stage", "stage-1")) {
            run = CompletableFuture.runAsync(
                    () -> stage.run(List.of("in"), record -> {
                        if (text(record).equals("b") && !isSabotaged.getAndSet(true)) {
                            abortOnceWritten("stage-1");
                        }
                        return List.of(ProducerRecord.of("out", "key", text(record) + "!"));
                    }),
                    task -> new Thread(task, "stage").start());
            Eventually.holds(
                    PATIENCE,
                    "the group passes the marker",
                    () -> run.isDone()
                            || cluster.admin().groups().committed("stage").equals(Map.of(IN, 4L)));
        }
        run.join();

        awaitValues(OUT, "a!", "b!");
        assertThat(read(OUT, Isolation.UNCOMMITTED)).startsWith("a!", "a!");
        assertThat(cluster.admin().groups().lags(List.of("stage")).get("stage")).hasValue(0);
    }

    @Test
    void aStageSplitsAPollThatWouldOutlastTheTimeoutOfItsTransaction() {
        String[] values = IntStream.range(0, 40).mapToObj(Integer::toString).toArray(String[]::new);
        write(values);
        TransactionalProducer producer =
                cluster.transactionalProducer("slow-1", Duration.ofSeconds(4), ProducerOptions.defaults());

        MeterRegistry meters = new SimpleMeterRegistry();
        new LograftMetrics(cluster).bindTo(meters);

        CompletableFuture<Void> run;
        try (ExactlyOnceStage stage = new ExactlyOnceStage(cluster.consumer("slow", MANUAL), producer)) {
            run = CompletableFuture.runAsync(
                    () -> stage.run(List.of("in"), record -> {
                        LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                        return List.of(ProducerRecord.of("out", "key", text(record)));
                    }),
                    task -> new Thread(task, "stage").start());
            Eventually.holds(
                    PATIENCE,
                    "the group passes all records",
                    () -> run.isDone()
                            || cluster.admin().groups().committed("slow").equals(Map.of(IN, 40L)));
        }
        run.join();

        // Records that are fetched again and again could keep those of other partitions waiting for ever.
        assertThat(meters.counter("lograft.consumer.records", "group", "slow").count())
                .as("the records that were polled")
                .isLessThan(3 * values.length);
        awaitValues(OUT, values);
    }

    private void abortOnceWritten(String transactionalId) {
        Eventually.holds(
                PATIENCE,
                "the first output is written",
                () -> !read(OUT, Isolation.UNCOMMITTED).isEmpty());
        cluster.admin().transactions().abort(transactionalId);
    }

    @Test
    void transactWritesOnceAndOnlyForTheMember() throws Exception {
        write("a", "b");
        try (RawCalls calls = new RawCalls(shared.brokers().address(1))) {
            LogServiceGrpc.LogServiceBlockingStub log = LogServiceGrpc.newBlockingStub(calls.channel());
            var stream = LogServiceGrpc.newBlockingV2Stub(calls.channel())
                    .withDeadlineAfter(PATIENCE)
                    .subscribe();
            stream.write(SubscribeRequest.newBuilder()
                    .setStart(SubscribeRequest.Start.newBuilder()
                            .addTopics("in")
                            .setGroup("simple")
                            .setCreditBytes(1_000)
                            .setTransactional(true))
                    .build());
            SubscribeResponse message = stream.read();
            while (message.getRecordsCount() == 0) {
                message = stream.read();
            }
            TransactRequest first = transact(message.getMembership(), "a!", 1);
            TransactRequest second = transact(message.getMembership(), "b!", 2);

            assertThat(log.transact(first).getRecords(0).getOffset()).isZero();
            assertThat(log.transact(first).getDuplicate()).isTrue();
            // The same id is used elsewhere in between, as after a call at another broker.
            cluster.transactionalProducer("simple-1").close();
            assertThat(log.transact(second).getDuplicate()).isFalse();
            assertThat(log.transact(first).getDuplicate()).isTrue();

            TransactRequest third = transact(message.getMembership(), "never", 3);
            assertRefused(
                    () -> log.transact(third.toBuilder()
                            .addRecords(third.getRecords(0).toBuilder().setPartition(9))
                            .build()),
                    ErrorCode.UNKNOWN_PARTITION);
            assertRefused(() -> log.transact(third.toBuilder().clearGroup().build()), ErrorCode.INVALID_REQUEST);
            stream.halfClose();
            Eventually.holds(
                    PATIENCE,
                    "the member leaves",
                    () -> cluster.admin().groups().describe("simple").members().isEmpty());
            assertRefused(() -> log.transact(third), ErrorCode.UNKNOWN_MEMBER);
            log.transact(transact("", "single", 0).toBuilder()
                    .clearGroup()
                    .clearCommits()
                    .build());
        }
        awaitValues(OUT, "a!", "b!", "single");
        assertThat(cluster.admin().groups().committed("simple")).containsEntry(IN, 2L);
    }

    @Test
    void transactWritesTheResultsOfAMemberWhoseGroupIsAboveTheLogEnd() throws Exception {
        write("a", "b");
        try (RawCalls calls = new RawCalls(shared.brokers().address(1))) {
            LogServiceGrpc.LogServiceBlockingStub log = LogServiceGrpc.newBlockingStub(calls.channel());
            assertThat(log.transact(transact("", "counted", 1_000)).getDuplicate())
                    .isFalse();
            assertThat(log.transact(transact("", "never", 1)).getDuplicate())
                    .as("without a membership, a commit may be a count")
                    .isTrue();
            var stream = LogServiceGrpc.newBlockingV2Stub(calls.channel())
                    .withDeadlineAfter(PATIENCE)
                    .subscribe();
            stream.write(SubscribeRequest.newBuilder()
                    .setStart(SubscribeRequest.Start.newBuilder()
                            .addTopics("in")
                            .setGroup("simple")
                            .setCreditBytes(1_000)
                            .setTransactional(true))
                    .build());
            SubscribeResponse message = stream.read();
            while (message.getRecordsCount() == 0) {
                message = stream.read();
            }
            TransactRequest first = transact(message.getMembership(), "a!", 1);

            assertThat(log.transact(first).getDuplicate()).isFalse();
            assertThat(log.transact(first).getDuplicate()).isTrue();
            stream.halfClose();
            Eventually.holds(
                    PATIENCE,
                    "the member leaves",
                    () -> cluster.admin().groups().describe("simple").members().isEmpty());
        }
        awaitValues(OUT, "counted", "a!");
    }

    private static TransactRequest transact(String membership, String value, long nextOffset) {
        return TransactRequest.newBuilder()
                .setTransactionalId("simple-1")
                .setGroup("simple")
                .setMembership(membership)
                .addRecords(PublishOneRequest.newBuilder()
                        .setTopic("out")
                        .setRecord(NewRecord.newBuilder().setValue(ByteString.copyFromUtf8(value))))
                .addCommits(
                        SubscribeRequest.Position.newBuilder().setTopic("in").setOffset(nextOffset))
                .build();
    }

    private static void assertRefused(ThrowingCallable call, ErrorCode code) {
        assertThatThrownBy(call)
                .satisfies(thrown -> assertThat(GrpcErrors.of(thrown).code())
                        .as(thrown.toString())
                        .isEqualTo(code));
    }

    private static void assertFails(ThrowingCallable call, ErrorCode code, TransactionException.Remedy remedy) {
        assertThatThrownBy(call).isInstanceOfSatisfying(TransactionException.class, thrown -> {
            assertThat(thrown.code()).as(thrown.toString()).isEqualTo(code);
            assertThat(thrown.remedy()).isEqualTo(remedy);
        });
    }

    private static long send(TransactionalProducer producer, String topic, String value) {
        return producer.send(ProducerRecord.of(topic, "key", value)).join().offset();
    }

    /** In one batch, so that one poll returns them all. */
    private void write(String... values) {
        try (Producer producer =
                cluster.producer(ProducerOptions.builder().lingerMin(PATIENCE).build())) {
            for (String value : values) {
                producer.send(ProducerRecord.of("in", "key", value));
            }
        }
    }

    private static ConsumerRecord firstRecord(Consumer consumer) {
        return consumer.poll(PATIENCE).getFirst();
    }

    /** Markers reach the partitions shortly after a commit or abort has returned. */
    private void awaitValues(TopicPartition partition, String... values) {
        Eventually.holds(
                PATIENCE,
                () -> partition + " has " + read(partition, Isolation.COMMITTED),
                () -> read(partition, Isolation.COMMITTED).equals(List.of(values)));
    }

    private List<String> read(TopicPartition partition, Isolation isolation) {
        List<String> values = new ArrayList<>();
        try (Consumer consumer =
                cluster.consumer(ConsumerOptions.builder().isolation(isolation).build())) {
            consumer.assign(partition);
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            Eventually.holds(PATIENCE, "the reader reaches the end", () -> {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(text(record)));
                return consumer.position(partition) >= end;
            });
        }
        return values;
    }

    private static String text(ConsumerRecord record) {
        return new String(record.value(), StandardCharsets.UTF_8);
    }
}
