package io.lograft.broker.kafka.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.transaction.WireProducer.Versions;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.broker.validation.TopicReadOnlyReason;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker.Outcome;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What Fetch and ListOffsets show of transactions at each isolation level. The log begins with four plain records. */
final class ReadCommittedTest {
    private static final int VERSION = 12;
    private static final byte UNCOMMITTED = 0;
    private static final byte COMMITTED = 1;
    private static final long LATEST = -1;
    private static final long GREATEST_TIME = -3;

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

    @Test
    void anOpenTransactionIsHiddenFromReadersOfCommittedRecordsOnly() {
        producer("a").write();

        PartitionData committed = read(fetch(0));
        assertThat(offsetsIn(committed)).containsExactly(0L, 2L);
        assertThat(committed.lastStableOffset()).isEqualTo(4);
        assertThat(committed.highWatermark()).isEqualTo(5);
        assertThat(offsetsIn(read(fetch(0).setIsolationLevel(UNCOMMITTED)))).containsExactly(0L, 2L, 4L);
        assertThat(List.of(find(LATEST, COMMITTED), find(5_000, COMMITTED), find(GREATEST_TIME, COMMITTED)))
                .containsExactly(4L, -1L, 1L);
        assertThat(List.of(find(LATEST, UNCOMMITTED), find(5_000, UNCOMMITTED), find(GREATEST_TIME, UNCOMMITTED)))
                .containsExactly(5L, 4L, 4L);
    }

    /** KafkaJS takes at most one entry off the front of the list for each record. */
    @Test
    void abortedTransactionsAreListedByTheirFirstBatchInTheAnswer() {
        WireProducer a = producer("a");
        WireProducer b = producer("b");
        List.of(a, b, b, a).forEach(WireProducer::write);
        b.end(Outcome.ABORT);
        a.end(Outcome.ABORT);

        assertThat(read(fetch(0)).abortedTransactions()).containsExactly(aborted(a, 4), aborted(b, 5));
        assertThat(read(fetch(6)).abortedTransactions()).containsExactly(aborted(b, 6), aborted(a, 7));
        assertThat(read(fetch(7)).abortedTransactions()).containsExactly(aborted(a, 7), aborted(b, 8));
        assertThat(read(fetch(0).setIsolationLevel(UNCOMMITTED)).abortedTransactions())
                .isEmpty();
    }

    @Test
    void aCommitBetweenTwoAbortsOfOneProducerIsNotListed() {
        WireProducer a = producer("a");
        for (Outcome outcome : List.of(Outcome.ABORT, Outcome.COMMIT, Outcome.ABORT)) {
            a.write();
            a.end(outcome);
        }

        assertThat(read(fetch(0)).abortedTransactions()).containsExactly(aborted(a, 4), aborted(a, 8));
    }

    @Test
    void aFetchFromAnAbortMarkerGetsItWithItsEntryAndReachesTheEnd() {
        WireProducer a = producer("a");
        a.write();
        a.end(Outcome.ABORT);

        PartitionData answer = read(fetch(5));
        assertThat(offsetsIn(answer)).containsExactly(5L);
        assertThat(answer.abortedTransactions()).containsExactly(aborted(a, 5));
        assertThat(find(LATEST, COMMITTED)).isEqualTo(6);
    }

    /** The former leader may have committed the marker and told the end behind it, or the marker may still be lost. */
    @Test
    void aNewLeaderWithAnOldHighWatermarkShowsNothingUndecidedAndTellsNoEnd() {
        WireProducer a = producer("a");
        a.write();
        broker.lead(FuzzedBroker.LEADER_EPOCH, true);
        a.end(Outcome.ABORT);

        broker.lead(FuzzedBroker.LEADER_EPOCH + 1, true);

        assertThat(offsetsIn(read(fetch(0)))).containsExactly(0L, 2L);
        assertThat(read(fetch(6)).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(find(LATEST, COMMITTED)).as("refused").isEqualTo(-1);

        broker.lead(FuzzedBroker.LEADER_EPOCH + 1, false);

        assertThat(find(LATEST, COMMITTED)).isEqualTo(6);
        assertThat(read(fetch(0)).abortedTransactions()).containsExactly(aborted(a, 4));
    }

    @Test
    void aTransactionTakesNoOffsetOfAMirroredTopic() {
        ban(true);
        WireProducer a = new WireProducer(broker, "a", WireProducer.Versions.JAVA_3_9);

        assertThat(a.add(0)).containsExactly(Errors.NONE);
        assertThat(a.produce("a", BatchHeader.TRANSACTIONAL_ATTRIBUTE)).isEqualTo(Errors.POLICY_VIOLATION);
        a.end(Outcome.ABORT);

        assertThat(a.add(0)).as("the abort is complete").containsExactly(Errors.NONE);
        assertThat(find(LATEST, UNCOMMITTED)).isEqualTo(4);
    }

    @Test
    void anOpenTransactionEndsInATopicThatWasSetReadOnly() {
        WireProducer a = producer("a");
        a.write();
        ban(false);

        a.end(Outcome.COMMIT);

        assertThat(find(LATEST, COMMITTED)).isEqualTo(6);
    }

    private void ban(boolean isMirrored) {
        broker.checkBy(ProduceRules.of(1 << 16)
                .withWriteBan(Optional.of(new TopicReadOnlyReason("it is read-only", isMirrored))));
    }

    @Test
    void aWaitingFetchIsAnsweredAtTheMarker() {
        WireProducer a = producer("a");
        client.writeInbound(SampleRequests.frame(ApiKeys.FETCH, (short) VERSION, fetch(4).setMaxWaitMs(60_000)));
        a.write();
        broker.settle(client);
        assertThat(client.outboundMessages()).isEmpty();

        a.end(Outcome.ABORT);
        broker.settle(client);

        PartitionData answer =
                partitionOf((FetchResponseData) ServedBroker.answer(client, ApiKeys.FETCH, (short) VERSION));
        assertThat(offsetsIn(answer)).containsExactly(4L, 5L);
        assertThat(answer.abortedTransactions()).containsExactly(aborted(a, 4));
    }

    @Test
    void aWaitingFetchDoesNotHoldUpTheCommitThatItWaitsFor() {
        WireProducer a = producer("a");
        a.write();

        a.connection.writeInbound(SampleRequests.frame(ApiKeys.FETCH, (short) VERSION, fetch(4).setMaxWaitMs(60_000)));
        a.connection.writeInbound(SampleRequests.frame(ApiKeys.END_TXN, (short) 5, a.ending(Outcome.COMMIT)));
        broker.settleTransactions(a.connection);
        a.connection.releaseOutbound();

        assertThat(find(LATEST, COMMITTED)).isEqualTo(6);
    }

    private WireProducer producer(String id) {
        return new WireProducer(broker, id, Versions.JAVA_4);
    }

    private static AbortedTransaction aborted(WireProducer producer, long firstOffset) {
        return new AbortedTransaction().setProducerId(producer.producerId).setFirstOffset(firstOffset);
    }

    private static FetchRequestData fetch(long offset) {
        return new FetchRequestData()
                .setIsolationLevel(COMMITTED)
                .setMinBytes(1)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(ServedBroker.TOPIC)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(1 << 20)))));
    }

    private PartitionData read(FetchRequestData request) {
        return partitionOf(broker.exchange(client, VERSION, request));
    }

    private static PartitionData partitionOf(FetchResponseData answer) {
        return answer.responses().getFirst().partitions().getFirst();
    }

    private static List<Long> offsetsIn(PartitionData answer) {
        List<Long> offsets = new ArrayList<>();
        ((MemoryRecords) answer.records()).batches().forEach(batch -> offsets.add(batch.baseOffset()));
        return offsets;
    }

    private long find(long timestamp, byte isolation) {
        ListOffsetsResponseData answer = broker.exchange(
                client,
                7,
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setIsolationLevel(isolation)
                        .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(ServedBroker.TOPIC)
                                .setPartitions(List.of(
                                        new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(timestamp))))));
        return answer.topics().getFirst().partitions().getFirst().offset();
    }
}
