package io.lograft.broker.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ScriptedQueues;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** ShareFetch and ShareAcknowledge, from the wire to the calls of a queue's worker. */
final class ShareSessionTest {
    private static final short VERSION = 2;
    private static final Uuid TOPIC = KafkaMetadataView.uuid(FuzzedBroker.TOPIC);

    private final ScriptedQueues queues = new ScriptedQueues();
    private final ServedBroker broker = new ServedBroker(1 << 20, queues);
    private final EmbeddedChannel client = broker.connect();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aFetchOfNoBytesAsksForNoRecords() {
        ask(client, fetch(0).setMaxBytes(0));
        assertThat(queues.demands)
                .containsExactly(new QueueAcquireRequest(List.of(), 10, 1, false, 500, WorkerIsolation.UNKNOWN));
    }

    @Test
    void anAnswerHasTheBatchesAndTheLeasedRanges() {
        queues.records = Optional.of(List.of(leased(100)));

        ShareFetchResponseData answer = ask(client, fetch(0).setShareAcquireMode((byte) 1));

        assertThat(answer.acquisitionLockTimeoutMs()).isEqualTo(30_000);
        assertThat(partition(answer).records().sizeInBytes()).isEqualTo(100);
        assertThat(partition(answer).acquiredRecords())
                .containsExactly(new ShareFetchResponseData.AcquiredRecords()
                        .setFirstOffset(4)
                        .setLastOffset(6)
                        .setDeliveryCount((short) 2));
        assertThat(queues.demands)
                .containsExactly(new QueueAcquireRequest(
                        List.of(FuzzedBroker.LED), 10, 1_000, true, 500, WorkerIsolation.UNKNOWN));
    }

    @Test
    void acknowledgementsComeBeforeTheFetchAndTheClosing() {
        ask(client, fetch(0));
        ask(client, fetch(1, range(0, 4, 1, 1, 2, 3, 0), range(7, 9, 1)));
        ask(client, fetch(-1, range(10, 10, 1)));

        assertThat(queues.calls)
                .containsExactly(
                        "1 acquire",
                        "1 settle 0-1:ACCEPT 2-2:RETRY 3-3:REJECT 4-4:ACCEPT 7-9:ACCEPT",
                        "1 acquire",
                        "1 settle 10-10:ACCEPT",
                        "1 close");
        assertThat(error(ask(client, fetch(2)))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
    }

    @Test
    void oneBadRangeRefusesAllOfItsPartition() {
        ask(client, fetch(0));
        int epoch = 1;

        for (AcknowledgementBatch bad : List.of(
                range(1, 5, 1),
                range(9, 8, 1),
                range(-3, 8, 1),
                range(5, Long.MAX_VALUE, 1),
                range(5, 7, 1, 1),
                range(5, 7),
                range(5, 5, 5),
                range(5, 5, -1),
                range(5, 5, 4))) {
            assertThat(partition(ask(client, fetch(epoch++, range(0, 1, 1), bad)))
                            .acknowledgeErrorCode())
                    .as(bad.toString())
                    .isEqualTo(Errors.INVALID_REQUEST.code());
        }

        assertThat(queues.calls).containsOnly("1 acquire");
    }

    @Test
    void aRenewalGetsNoRecords() {
        ask(client, fetch(0));
        ShareFetchRequestData renewal = fetch(1, range(0, 1, 4)).setIsRenewAck(true);

        assertThat(error(ask(client, renewal))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(error(ask(client, renewal.setMaxRecords(0).setMaxBytes(0).setMaxWaitMs(0))))
                .isEqualTo(Errors.NONE);
        assertThat(queues.calls).containsExactly("1 acquire", "1 settle 0-1:RENEW");
    }

    @Test
    void bothKindsOfRequestCountTheEpochUp() {
        assertThat(error(ask(client, fetch(0, range(0, 0, 1))))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(error(ask(client, fetch(0).setMemberId(null)))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(acknowledge(0)).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
        ask(client, fetch(0));

        assertThat(acknowledge(1)).isEqualTo(Errors.NONE);
        assertThat(error(ask(client, fetch(1)))).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
        assertThat(error(ask(client, fetch(2)))).isEqualTo(Errors.NONE);

        ask(client, fetch(0));
        assertThat(acknowledge(1)).isEqualTo(Errors.NONE);
        assertThat(queues.calls).as("the member keeps its records").containsOnly("1 acquire");
    }

    @Test
    void theSessionKeepsItsPartitionsUntilTheyAreForgotten() {
        ask(client, fetch(0));
        ask(client, bare(1));
        ask(
                client,
                bare(2).setForgottenTopicsData(List.of(new ShareFetchRequestData.ForgottenTopic()
                        .setTopicId(TOPIC)
                        .setPartitions(List.of(0)))));

        assertThat(queues.demands)
                .extracting(demand -> demand.partitions().size())
                .containsExactly(1, 1, 0);
    }

    @Test
    void theRequestsOfABrokenConnectionSettleAndLeaseNothing() {
        queues.records = Optional.empty();
        send(client, fetch(0));
        send(client, fetch(1, range(0, 0, 1)));

        client.close();

        assertThat(queues.calls).containsExactly("1 acquire", "1 settle 0-0:ACCEPT", "1 close");
    }

    @Test
    void theEndOfAnOldConnectionLeavesTheMembersNewSessionAlone() {
        EmbeddedChannel next = broker.connect();
        queues.records = Optional.empty();
        send(client, fetch(0));
        send(client, fetch(0));
        send(client, fetch(-1));
        queues.records = Optional.of(List.of());

        ask(next, fetch(0));
        // Closing the channel itself would first run its tasks, and so serve its waiting requests while it is open.
        client.unsafe().close(client.voidPromise());
        broker.settle(client);

        assertThat(error(ask(next, fetch(1)))).isEqualTo(Errors.NONE);
        assertThat(queues.calls).containsExactly("1 acquire", "1 close", "2 acquire", "2 acquire");
    }

    @Test
    void aBrokerWithoutRoomForASessionHasItAfterAConnectionEnds() {
        queues.settings.put(QueueSettingTable.SHARE_SESSIONS_MAX, "1");
        EmbeddedChannel other = broker.connect();
        ask(client, fetch(0));

        assertThat(error(ask(other, fetch(0).setMemberId("other")))).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
        client.close();
        assertThat(error(ask(other, fetch(0).setMemberId("other")))).isEqualTo(Errors.NONE);
    }

    @Test
    void aWaitingFetchMakesWayForAnAcknowledgement() {
        queues.records = Optional.empty();
        send(client, fetch(0));
        assertThat(client.outboundMessages()).isEmpty();

        send(
                client,
                new ShareAcknowledgeRequestData()
                        .setGroupId("q")
                        .setMemberId("m")
                        .setShareSessionEpoch(-1));

        assertThat(queues.calls).containsExactly("1 acquire", "1 close");
    }

    @Test
    void anAnswerCountsAgainstTheMemoryOfFetchesUntilItIsSent() {
        queues.records = Optional.of(List.of(leased(1 << 20)));
        // A consumer that does not read: its answers are never flushed.
        client.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {}
        });
        send(client, fetch(0));
        EmbeddedChannel other = broker.connect();

        assertThat(partition(ask(other, fetch(0).setMemberId("other"))).acquiredRecords())
                .isEmpty();
        client.close();
        assertThat(partition(ask(other, fetch(1).setMemberId("other"))).acquiredRecords())
                .hasSize(1);
    }

    @Test
    void troubleOfTheStoreIsRetriedAndNamesNoLeader() {
        queues.records = Optional.of(
                List.of(QueueAcquireResult.refused(FuzzedBroker.LED, ErrorCode.COORDINATOR_NOT_AVAILABLE, "wait")));

        ShareFetchResponseData.PartitionData answer = partition(ask(client, fetch(0)));

        assertThat(answer.errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(answer.currentLeader().leaderId()).isEqualTo(-1);
    }

    private static QueueAcquireResult leased(int bytes) {
        return new QueueAcquireResult(
                FuzzedBroker.LED,
                new Failure(ErrorCode.NONE, ""),
                List.of(ByteBuffer.allocate(bytes)),
                List.of(new QueueLeasedRange(4, 6, 2)),
                30_000,
                false);
    }

    private static AcknowledgementBatch range(long first, long last, int... types) {
        return new AcknowledgementBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setAcknowledgeTypes(
                        IntStream.of(types).mapToObj(type -> (byte) type).toList());
    }

    private static ShareFetchRequestData bare(int epoch) {
        return new ShareFetchRequestData()
                .setGroupId("q")
                .setMemberId("m")
                .setShareSessionEpoch(epoch)
                .setMaxRecords(10)
                .setMaxBytes(1_000)
                .setMaxWaitMs(500);
    }

    private static ShareFetchRequestData fetch(int epoch, AcknowledgementBatch... ranges) {
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(TOPIC);
        topic.partitions().add(new ShareFetchRequestData.FetchPartition().setAcknowledgementBatches(List.of(ranges)));
        ShareFetchRequestData request = bare(epoch);
        request.topics().add(topic);
        return request;
    }

    private Errors acknowledge(int epoch) {
        ShareAcknowledgeResponseData answer = broker.exchange(
                client,
                VERSION,
                new ShareAcknowledgeRequestData()
                        .setGroupId("q")
                        .setMemberId("m")
                        .setShareSessionEpoch(epoch));
        return Errors.forCode(answer.errorCode());
    }

    private void send(EmbeddedChannel channel, ApiMessage request) {
        broker.send(channel, SampleRequests.frame(ApiKeys.forId(request.apiKey()), VERSION, request));
    }

    private ShareFetchResponseData ask(EmbeddedChannel channel, ShareFetchRequestData request) {
        return broker.exchange(channel, VERSION, request);
    }

    private static Errors error(ShareFetchResponseData answer) {
        return Errors.forCode(answer.errorCode());
    }

    private static ShareFetchResponseData.PartitionData partition(ShareFetchResponseData answer) {
        return answer.responses().find(TOPIC).partitions().getFirst();
    }
}
