package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.BlockingClientCall;
import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.RawCalls;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.OffsetReset;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.proto.v1.TransactRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where Subscribe streams continue if their position is deleted, or lies before the marker of a transaction. */
@Tag("clients")
class SubscribePositionsTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    private Lograft cluster;
    private RawCalls calls;

    @BeforeEach
    void connect() {
        cluster = Lograft.connect(shared.bootstrap());
        calls = new RawCalls(shared.brokers().address(1));
    }

    @AfterEach
    void disconnect() {
        calls.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeletedPositionContinuesAtTheOldestRecordAlsoWithLatest(boolean hasGroup) throws Exception {
        String name = "overtaken-" + hasGroup;
        cluster.admin().createTopic(NewTopic.of(name).withPartitions(1));
        for (int n = 0; n < 4; n++) {
            cluster.producer().send(ProducerRecord.of(name, "record")).join();
        }
        cluster.consumer(name).commit(Map.of(new TopicPartition(name, 0), OffsetAndMetadata.of(1)));
        cluster.admin().deleteRecords(Map.of(new TopicPartition(name, 0), 2L));
        SubscribeRequest.Start.Builder start =
                SubscribeRequest.Start.newBuilder().addTopics(name).setOffsetReset(OffsetReset.OFFSET_RESET_LATEST);

        var stream = open(hasGroup ? start.setGroup(name) : start.addPositions(position(name, 1)));

        assertThat(nextRecords(stream).getRecords(0).getOffset()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGroupThatHasCommittedAllRecordsIsAtTheEnd(boolean isTransactional) throws Exception {
        String name = "marked-" + isTransactional;
        createWithRecordAndMarker(name);
        var stream = open(member(name).setTransactional(isTransactional));
        String membership = nextRecords(stream).getMembership();

        if (isTransactional) {
            transact(name, membership, 1);
        } else {
            stream.write(commit(name, 1));
        }

        Eventually.holds(WAIT, "the marker is committed", () -> committed(name) == 2);
    }

    @Test
    void aMemberThatLeavesCommitsPastTheMarkerOnlyAfterItsRecord() throws Exception {
        createWithRecordAndMarker("leaving");
        var idle = open(member("leaving"));
        nextRecords(idle);
        idle.write(commit("leaving", 0));
        leave(idle);
        assertThat(committed("leaving")).isZero();

        var busy = open(member("leaving"));
        nextRecords(busy);
        busy.write(commit("leaving", 1));
        leave(busy);
        assertThat(committed("leaving")).isEqualTo(2);
    }

    /** After a restore, the group's old offset may equal that of a marker whose record is not processed yet. */
    @Test
    void anOffsetFromBeforeAResetConfirmsNoRecord() throws Exception {
        createWithRecordAndMarker("restored");
        try (Consumer outsider = cluster.consumer("restored")) {
            outsider.commit(Map.of(new TopicPartition("restored", 0), OffsetAndMetadata.of(3)));
        }
        var stream = open(member("restored").setTransactional(true));
        transact("restored", nextRecords(stream).getMembership(), 1);
        writeRecordAndMarker("restored");
        assertThat(nextRecords(stream).getRecords(0).getOffset()).isEqualTo(2);

        leave(stream);

        assertThat(committed("restored")).isLessThanOrEqualTo(2);
    }

    @Test
    void theFirstRecordThatAGroupGetsAfterAFailoverMakesNoTransactionADuplicate() throws Exception {
        createWithRecordAndMarker("recovered");
        cluster.admin().deleteRecords(Map.of(new TopicPartition("recovered", 0), 1L));
        cluster.admin()
                .operations()
                .alterBrokers(Map.of("auto.offset.reset.earliest.until", "2100-01-01T00:00:00Z recovered"), List.of());

        transact("recovered", "", 1);

        Eventually.holds(WAIT, "the transaction has committed", () -> committed("recovered") == 1);
    }

    private void transact(String name, String membership, long offset) throws Exception {
        LogServiceGrpc.newBlockingV2Stub(calls.channel())
                .transact(TransactRequest.newBuilder()
                        .setTransactionalId(name)
                        .setGroup(name)
                        .setMembership(membership)
                        .addCommits(position(name, offset))
                        .build());
    }

    private void createWithRecordAndMarker(String topic) {
        cluster.admin().createTopic(NewTopic.of(topic).withPartitions(1));
        writeRecordAndMarker(topic);
    }

    private void writeRecordAndMarker(String topic) {
        try (TransactionalProducer producer = cluster.transactionalProducer("writer-of-" + topic)) {
            producer.begin();
            producer.send(ProducerRecord.of(topic, "record")).join();
            producer.commit();
        }
    }

    private long committed(String name) {
        TopicPartition partition = new TopicPartition(name, 0);
        try (Consumer outsider = cluster.consumer(name)) {
            return outsider.committed(Set.of(partition))
                    .getOrDefault(partition, OffsetAndMetadata.of(0))
                    .offset();
        }
    }

    private static SubscribeRequest.Start.Builder member(String name) {
        return SubscribeRequest.Start.newBuilder().addTopics(name).setGroup(name);
    }

    private static SubscribeRequest.Position.Builder position(String topic, long offset) {
        return SubscribeRequest.Position.newBuilder().setTopic(topic).setOffset(offset);
    }

    private static SubscribeRequest commit(String topic, long offset) {
        return SubscribeRequest.newBuilder()
                .setCommit(SubscribeRequest.Commit.newBuilder().addPositions(position(topic, offset)))
                .build();
    }

    private BlockingClientCall<SubscribeRequest, SubscribeResponse> open(SubscribeRequest.Start.Builder start)
            throws Exception {
        var stream = LogServiceGrpc.newBlockingV2Stub(calls.channel()).subscribe();
        stream.write(SubscribeRequest.newBuilder()
                .setStart(start.setCreditBytes(1_000))
                .build());
        return stream;
    }

    private static SubscribeResponse nextRecords(BlockingClientCall<?, SubscribeResponse> stream) throws Exception {
        SubscribeResponse answer = stream.read(WAIT.toSeconds(), TimeUnit.SECONDS);
        return answer.getRecordsCount() > 0 ? answer : nextRecords(stream);
    }

    private static void leave(BlockingClientCall<?, SubscribeResponse> stream) throws Exception {
        stream.halfClose();
        while (stream.hasNext()) {
            assertThat(stream.read().getCommittedList()).noneMatch(SubscribeResponse.CommitResult::hasFailure);
        }
    }
}
