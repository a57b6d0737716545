package io.lograft.broker.kafka.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.transaction.WireProducer.Versions;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker.Outcome;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The requests of transactional producers and of tools, in the versions that clients send, on real coordinators. */
final class TransactionRequestsTest {
    private final ServedBroker broker = new ServedBroker();
    private final EmbeddedChannel client = broker.connect();

    @BeforeEach
    void upgrade() {
        broker.allowTransactions();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @EnumSource
    void offsetsCountOnlyIfTheirTransactionCommits(Versions versions) {
        WireProducer producer = new WireProducer(broker, "pay", versions);
        producer.write();
        producer.commitOffset(3);
        producer.end(Outcome.COMMIT);
        assertThat(stableOffset()).isEqualTo(3);

        producer.write();
        producer.commitOffset(4);
        producer.end(Outcome.ABORT);
        assertThat(stableOffset()).isEqualTo(3);
        assertThat(producer.epoch).isEqualTo((short) (versions.addOffsets < 0 ? 2 : 0));
        assertThat(describe("pay").transactionState()).isEqualTo("CompleteAbort");
    }

    /** A topic that was recreated has another id, so offsets of the former one cannot count for it. */
    @Test
    void anUnknownTopicIsReportedAsItWasNamed() {
        Uuid former = new Uuid(404, 404);

        assertThat(new WireProducer(broker, "by-id", Versions.JAVA_4_4).commitOffset(ServedBroker.TOPIC, former, 3))
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
        assertThat(new WireProducer(broker, "by-name", Versions.JAVA_4).commitOffset("none", former, 3))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void partitionsAreAddedAllOrNone() {
        WireProducer producer = new WireProducer(broker, "pay", Versions.JAVA_3_9);

        assertThat(producer.add(0, 9, -1))
                .containsExactly(
                        Errors.OPERATION_NOT_ATTEMPTED,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(describe("pay").transactionState()).isEqualTo("Empty");
        assertThat(producer.produce("pay", BatchHeader.TRANSACTIONAL_ATTRIBUTE))
                .isEqualTo(Errors.TRANSACTION_ABORTABLE);
    }

    @Test
    void aBatchNeedsTheTransactionalIdThatOwnsItsProducerId() {
        WireProducer owner = new WireProducer(broker, "pay", Versions.JAVA_4);
        WireProducer other = new WireProducer(broker, "other", Versions.JAVA_4);
        owner.write();

        assertThat(owner.produce(other.id, BatchHeader.TRANSACTIONAL_ATTRIBUTE))
                .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
        assertThat(owner.produce(null, BatchHeader.TRANSACTIONAL_ATTRIBUTE)).isEqualTo(Errors.INVALID_RECORD);
        assertThat(owner.produce(owner.id, 0)).isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void aCommitFromAnotherConnectionSucceedsInEitherFlowAndAgain() {
        WireProducer producer = new WireProducer(broker, "flink-0-1", Versions.JAVA_4);
        producer.write();

        for (int version : new int[] {4, 4, 5, 1}) {
            EndTxnResponseData answer = broker.exchange(broker.connect(), version, producer.ending(Outcome.COMMIT));
            assertThat(Errors.forCode(answer.errorCode()))
                    .as("version %d", version)
                    .isEqualTo(Errors.NONE);
        }
        assertThat(describe(producer.id).transactionState()).isEqualTo("CompleteCommit");
    }

    @Test
    void aLateCommitEndsItsConnectionInsteadOfTheNextTransaction() {
        WireProducer producer = new WireProducer(broker, "pay", Versions.JAVA_3_9);
        EmbeddedChannel old = producer.connection;
        producer.connection = broker.connect();
        producer.write();

        old.writeInbound(SampleRequests.frame(ApiKeys.END_TXN, (short) 4, producer.ending(Outcome.COMMIT)));
        broker.settleTransactions(old);

        assertThat(old.isOpen()).isFalse();
        assertThat(describe("pay").transactionState()).isEqualTo("Ongoing");
    }

    @Test
    void theWaitingCommitOfAClientThatHasGoneIsDropped() {
        WireProducer producer = new WireProducer(broker, "pay", Versions.JAVA_3_9);
        producer.write();
        producer.connection.unsafe().outboundBuffer().setUserDefinedWritability(1, false);

        producer.connection.writeInbound(
                SampleRequests.frame(ApiKeys.END_TXN, (short) 4, producer.ending(Outcome.COMMIT)));
        producer.connection.close();
        broker.settleTransactions(producer.connection);

        assertThat(describe("pay").transactionState()).isEqualTo("Ongoing");
    }

    @Test
    void toolsDescribeAndFilterTransactions() {
        WireProducer idle = new WireProducer(broker, "idle", Versions.JAVA_4);
        new WireProducer(broker, "pay", Versions.JAVA_4).write();

        assertThat(describe("pay").topics().find(ServedBroker.TOPIC).partitions())
                .containsExactly(0);
        assertThat(Errors.forCode(describe("none").errorCode())).isEqualTo(Errors.TRANSACTIONAL_ID_NOT_FOUND);
        assertThat(list(all -> {})).containsExactly("idle", "pay");
        assertThat(list(open -> open.setStateFilters(List.of("Ongoing", "Bored"))))
                .containsExactly("pay");
        assertThat(list(one -> one.setProducerIdFilters(List.of(idle.producerId))))
                .containsExactly("idle");
        assertThat(list(named -> named.setTransactionalIdPattern("p.*"))).containsExactly("pay");
        assertThat(list(running -> running.setDurationFilter(0))).containsExactly("pay");
        ListTransactionsResponseData refused =
                broker.exchange(client, 2, new ListTransactionsRequestData().setTransactionalIdPattern("("));
        assertThat(Errors.forCode(refused.errorCode())).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
    }

    @Test
    void anOperatorCanAbortButNotCommit() {
        WireProducer producer = new WireProducer(broker, "pay", Versions.JAVA_4);
        producer.write();

        assertThat(writeMarker(producer, Outcome.COMMIT)).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(writeMarker(producer, Outcome.ABORT)).isEqualTo(Errors.NONE);
        assertThat(producer.tryToEnd(Outcome.COMMIT)).isEqualTo(Errors.PRODUCER_FENCED);
        producer.end(Outcome.ABORT);
        producer.write();
    }

    private Errors writeMarker(WireProducer producer, Outcome outcome) {
        WriteTxnMarkersResponseData answer = broker.exchange(
                client,
                2,
                new WriteTxnMarkersRequestData()
                        .setMarkers(List.of(new WriteTxnMarkersRequestData.WritableTxnMarker()
                                .setProducerId(producer.producerId)
                                .setProducerEpoch(producer.epoch)
                                .setTransactionResult(outcome == Outcome.COMMIT)
                                .setTopics(List.of(new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                                        .setName(ServedBroker.TOPIC)
                                        .setPartitionIndexes(List.of(0)))))));
        return Errors.forCode(answer.markers()
                .getFirst()
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode());
    }

    private long stableOffset() {
        OffsetFetchResponseData answer = broker.exchange(
                client,
                7,
                new OffsetFetchRequestData()
                        .setGroupId(WireProducer.GROUP)
                        .setTopics(null)
                        .setRequireStable(true));
        return answer.topics().getFirst().partitions().getFirst().committedOffset();
    }

    private DescribeTransactionsResponseData.TransactionState describe(String id) {
        DescribeTransactionsResponseData answer =
                broker.exchange(client, 0, new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)));
        return answer.transactionStates().getFirst();
    }

    private List<String> list(Consumer<ListTransactionsRequestData> filter) {
        ListTransactionsRequestData request = new ListTransactionsRequestData();
        filter.accept(request);
        ListTransactionsResponseData answer = broker.exchange(client, 2, request);
        return answer.transactionStates().stream()
                .map(each -> each.transactionalId())
                .toList();
    }
}
