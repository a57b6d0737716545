package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.RawCalls;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.OffsetReset;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Subscribe streams that begin at a time, and end where their topic ended. */
@Tag("clients")
class SubscribeUntilEndTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String TOPIC = "nightly";

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    /** Each partition with records ends with the marker of a transaction, which no client commits. The last is empty. */
    @Test
    void allMembersEndOnceTheyHaveReadFromTheStartTimeToTheEnds() throws Exception {
        long nowMs = System.currentTimeMillis();
        try (Lograft cluster = Lograft.connect(shared.bootstrap());
                RawCalls calls = new RawCalls(shared.brokers().address(1));
                ExecutorService threads = Executors.newCachedThreadPool()) {
            cluster.admin().createTopic(NewTopic.of(TOPIC).withPartitions(4));
            write(cluster, "early", nowMs - 60_000);
            write(cluster, "wanted", nowMs);
            SubscribeRequest.Start start = SubscribeRequest.Start.newBuilder()
                    .addTopics(TOPIC)
                    .setGroup("nightly-job")
                    .setCreditBytes(1)
                    .setReportStart(true)
                    .setStartTimeMs(nowMs - 1_000)
                    .setOffsetReset(OffsetReset.OFFSET_RESET_LATEST)
                    .setUntilEnd(true)
                    .build();
            List<BlockingClientCall<SubscribeRequest, SubscribeResponse>> streams = new ArrayList<>();
            for (int member = 0; member < 2; member++) {
                streams.add(LogServiceGrpc.newBlockingV2Stub(calls.channel())
                        .withDeadlineAfter(WAIT)
                        .subscribe());
                streams.getLast()
                        .write(SubscribeRequest.newBuilder().setStart(start).build());
            }
            Eventually.holds(
                    WAIT,
                    "both have joined",
                    () -> cluster.admin()
                                    .groups()
                                    .describe("nightly-job")
                                    .members()
                                    .size()
                            == 2);
            write(cluster, "late", nowMs);

            List<Future<List<String>>> members = streams.stream()
                    .map(stream -> threads.submit(() -> readToTheEnd(stream)))
                    .toList();
            List<String> read = new ArrayList<>();
            for (Future<List<String>> member : members) {
                read.addAll(member.get());
            }

            assertThat(read)
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, 30).mapToObj(n -> "wanted " + n).toList());
        }
    }

    @Test
    void aGroupThatHasCommittedTheEndsGetsItsPartitionsFirstAndNoTransactionalSeekBelowThem() throws Exception {
        try (Lograft cluster = Lograft.connect(shared.bootstrap());
                RawCalls calls = new RawCalls(shared.brokers().address(1))) {
            cluster.admin().createTopic(NewTopic.of("replayed").withPartitions(1));
            cluster.producer().send(ProducerRecord.of("replayed", "read")).join();
            cluster.consumer("replayer").commit(Map.of(new TopicPartition("replayed", 0), OffsetAndMetadata.of(1)));
            var stream = LogServiceGrpc.newBlockingV2Stub(calls.channel())
                    .withDeadlineAfter(WAIT)
                    .subscribe();
            SubscribeRequest.Builder start = SubscribeRequest.newBuilder();
            start.getStartBuilder()
                    .addTopics("replayed")
                    .setGroup("replayer")
                    .setCreditBytes(1)
                    .setUntilEnd(true)
                    .setTransactional(true);
            stream.write(start.build());
            assertThat(stream.read().getAssignedCount()).isOne();
            assertThat(stream.read().getAtEnd()).isTrue();

            SubscribeRequest.Builder seek = SubscribeRequest.newBuilder();
            seek.getSeekBuilder().addTargetsBuilder().setTopic("replayed").setOffset(0);
            stream.write(seek.build());

            assertThatThrownBy(stream::read).hasMessageContaining("cannot seek to offset 0 of replayed-0");
        }
    }

    @Test
    void aMemberWaitsForThePartitionOfOneThatGoesAwayWithoutCommitting() throws Exception {
        try (Lograft cluster = Lograft.connect(shared.bootstrap());
                RawCalls calls = new RawCalls(shared.brokers().address(1))) {
            createWithOneRecord(cluster, "inherited");
            var former = open(calls, start("inherited").setGroup("heir"));
            assertThat(former.read().getAssignedCount()).isOne();
            var next = open(calls, start("inherited").setGroup("heir"));
            Eventually.holds(
                    WAIT,
                    "both are members",
                    () -> cluster.admin().groups().describe("heir").members().size() == 2);
            assertThatThrownBy(() -> next.read(2, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);

            former.cancel("its broker has died", null);

            assertThat(readToTheEnd(next)).containsExactly("only");
        }
    }

    @Test
    void aPositionBeyondTheLogIsResetBeforeTheEnd() throws Exception {
        try (Lograft cluster = Lograft.connect(shared.bootstrap());
                RawCalls calls = new RawCalls(shared.brokers().address(1))) {
            createWithOneRecord(cluster, "shorter");
            var stream = open(
                    calls,
                    start("shorter")
                            .addPositions(SubscribeRequest.Position.newBuilder()
                                    .setTopic("shorter")
                                    .setOffset(999)));

            assertThat(stream.read().getAssignedCount()).isOne();
            assertThat(stream.read().getRecordsCount()).isOne();
            assertThat(stream.read().getAtEnd()).isTrue();
        }
    }

    @Test
    void aGroupCommitsItsStartTimeAndStopsWaitingForADeletedTopic() throws Exception {
        try (Lograft cluster = Lograft.connect(shared.bootstrap());
                RawCalls calls = new RawCalls(shared.brokers().address(1))) {
            createWithOneRecord(cluster, "doomed");
            TopicPartition partition = new TopicPartition("doomed", 0);
            var owner = open(
                    calls, start("doomed").setGroup("late").setUntilEnd(false).setStartTimeMs(0));
            assertThat(owner.read().getAssignedCount()).isOne();
            assertThat(cluster.consumer("late").committed(Set.of(partition))).containsKey(partition);
            var waiting = open(calls, start("doomed").setGroup("late"));
            Eventually.holds(
                    WAIT,
                    "both are members",
                    () -> cluster.admin().groups().describe("late").members().size() == 2);

            cluster.admin().deleteTopic("doomed");

            assertThatThrownBy(waiting::read).hasMessageContaining("doomed");
        }
    }

    private static void createWithOneRecord(Lograft cluster, String topic) {
        cluster.admin().createTopic(NewTopic.of(topic).withPartitions(1));
        cluster.producer().send(ProducerRecord.of(topic, "only")).join();
    }

    private static SubscribeRequest.Start.Builder start(String topic) {
        return SubscribeRequest.Start.newBuilder()
                .addTopics(topic)
                .setCreditBytes(1_000)
                .setUntilEnd(true);
    }

    private static BlockingClientCall<SubscribeRequest, SubscribeResponse> open(
            RawCalls calls, SubscribeRequest.Start.Builder start) throws InterruptedException, StatusException {
        var stream = LogServiceGrpc.newBlockingV2Stub(calls.channel())
                .withDeadlineAfter(WAIT)
                .subscribe();
        stream.write(SubscribeRequest.newBuilder().setStart(start).build());
        return stream;
    }

    private static void write(Lograft cluster, String kind, long timestampMs) {
        try (TransactionalProducer producer = cluster.transactionalProducer("nightly-writer")) {
            producer.begin();
            for (int n = 0; n < 30; n++) {
                producer.send(ProducerRecord.of(TOPIC, kind + " " + n)
                        .withPartition(n % 3)
                        .withTimestamp(timestampMs));
            }
            producer.commit();
        }
    }

    /** The stream stays open afterwards, so the other member cannot end just because it gets these partitions. */
    private static List<String> readToTheEnd(BlockingClientCall<SubscribeRequest, SubscribeResponse> stream)
            throws InterruptedException, StatusException {
        List<String> values = new ArrayList<>();
        for (SubscribeResponse answer = stream.read(); !answer.getAtEnd(); answer = stream.read()) {
            for (LogRecord record : answer.getRecordsList()) {
                values.add(record.getValue().toStringUtf8());
                SubscribeRequest.Builder commit = SubscribeRequest.newBuilder();
                commit.getCommitBuilder()
                        .addPositionsBuilder()
                        .setTopic(record.getTopic())
                        .setPartition(record.getPartition())
                        .setOffset(record.getOffset() + 1);
                stream.write(commit.build());
            }
            if (answer.getCreditUsed() > 0) {
                stream.write(SubscribeRequest.newBuilder()
                        .setCreditBytes(answer.getCreditUsed())
                        .build());
            }
            if (answer.getRevokedCount() > 0) {
                stream.write(SubscribeRequest.newBuilder()
                        .setRelease(SubscribeRequest.Release.newBuilder().addAllPartitions(answer.getRevokedList()))
                        .build());
            }
        }
        return values;
    }
}
