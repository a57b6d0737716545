package io.lograft.broker.kafka.fetch;

import static io.lograft.broker.fuzz.FuzzedBroker.FOLLOWED;
import static io.lograft.broker.fuzz.FuzzedBroker.FOLLOW_NUMBER;
import static io.lograft.broker.fuzz.FuzzedBroker.LEADER_EPOCH;
import static io.lograft.broker.fuzz.FuzzedBroker.LED;
import static io.lograft.broker.fuzz.FuzzedBroker.OTHER;
import static io.lograft.broker.fuzz.FuzzedBroker.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.connection.CertifiedUser;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.replica.FollowerReadState;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.ReplicationStreamKind;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.model.BrokerId;
import io.lograft.model.EpochStart;
import io.lograft.model.PartitionId;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fetches that name a rack. This broker is in rack "here". Each log has two batches of two records. */
final class RackFetchTest {
    private static final short VERSION = 12;
    private static final int BATCH_BYTES = FuzzedBroker.batch().length;
    private static final long STREAM = 7;
    private static final AccessRule MAY_READ = AccessRule.allow("alice", Operation.READ, ServedBroker.TOPIC);

    private final ServedBroker broker = new ServedBroker(SecurityMode.REQUIRED);
    private final EmbeddedChannel client = new CertifiedUser("alice").signIn(broker.connect());

    @BeforeEach
    void followUpToOffsetTwo() {
        broker.metadata().submit(new MetadataCommand.AlterAccess(List.of(MAY_READ), List.of()));
        place(SELF, "here");
        place(OTHER, "there");
        broker.deliver(FOLLOWED, new ReplicaEvent.LeaderStreamOpened(OTHER, ReplicationStreamKind.IN_SYNC, STREAM));
        broker.deliver(
                FOLLOWED,
                new ReplicaEvent.FollowingReceived(STREAM, LEADER_EPOCH, FOLLOW_NUMBER, 4, false, 2, null, 0, null));
    }

    @AfterEach
    void stop() {
        client.close();
        broker.close();
    }

    @Test
    void aFollowerServesUpToItsHighWatermark() {
        PartitionData answer = fetch(request(FOLLOWED, 0, "here"));

        assertThat(answer.records().sizeInBytes()).isEqualTo(BATCH_BYTES);
        assertThat(answer.highWatermark()).isEqualTo(2);
        assertThat(answer.preferredReadReplica()).isEqualTo(-1);
    }

    @ParameterizedTest
    @CsvSource({"''", "there"})
    void aFollowerServesOnlyItsOwnRack(String rack) {
        PartitionData answer = fetch(request(FOLLOWED, 0, rack));

        assertThat(answer.errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(answer.preferredReadReplica()).isEqualTo(-1);
    }

    /** KafkaJS reads no preferred replica from an answer with an error. It also returns to a former leader. */
    @ParameterizedTest
    @CsvSource({"here, 5", "there, 0"})
    void aClientOfVersion11IsSentToTheLeaderWithoutAnError(String rack, long offset) {
        FetchResponseData response = broker.exchange(client, (short) 11, request(FOLLOWED, offset, rack));

        PartitionData answer = response.responses().getFirst().partitions().getFirst();
        assertThat(answer.errorCode()).isZero();
        assertThat(answer.preferredReadReplica()).isEqualTo(OTHER.value());
        assertThat(answer.records().sizeInBytes()).isZero();
    }

    @Test
    void aClientOfVersion11WithoutARackGetsTheError() {
        FetchResponseData response = broker.exchange(client, (short) 11, request(FOLLOWED, 0, ""));

        assertThat(response.responses().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    }

    @Test
    void aRefusalNamesTheLeaderWithItsRack() {
        announceOthersAddress();
        FetchRequestData request = request(FOLLOWED, 0, "");
        request.topics().getFirst().setTopicId(KafkaMetadataView.uuid(FOLLOWED.topic()));

        FetchResponseData answer = broker.exchange(client, ApiKeys.FETCH.latestVersion(), request);

        assertThat(answer.nodeEndpoints().find(OTHER.value()).rack()).isEqualTo("there");
    }

    @Test
    void aFetchJustAboveTheHighWatermarkWaits() {
        send(request(FOLLOWED, 3, "here"));
        assertThat(client.outboundMessages()).isEmpty();

        hear(4, 0);

        assertThat(answer().records().sizeInBytes()).isEqualTo(BATCH_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"5, -1, -1", "-1, -1, -1", "2, 2, -1", "2, 4, -1", "2, -1, 1", "2, -1, 9"})
    void onlyTheLeaderJudgesADoubtfulPlace(long offset, int leaderEpoch, int lastFetchedEpoch) {
        FetchRequestData request = request(FOLLOWED, offset, "here");
        request.topics()
                .getFirst()
                .partitions()
                .getFirst()
                .setCurrentLeaderEpoch(leaderEpoch)
                .setLastFetchedEpoch(lastFetchedEpoch);

        assertSentToTheLeader(fetch(request));
    }

    @Test
    void aFollowerDoesNotServeDeletedRecords() {
        hear(4, 2);

        assertSentToTheLeader(fetch(request(FOLLOWED, 0, "here")));
    }

    @Test
    void aFollowerDoesNotServeAUserWhoseRightWasRevoked() {
        assertThat(fetch(request(FOLLOWED, 0, "here")).records().sizeInBytes()).isEqualTo(BATCH_BYTES);
        revoke();

        assertDenied(fetch(request(FOLLOWED, 0, "here")));
    }

    @Test
    void aFetchThatWaitsAtAFollowerGetsNoRecordAfterARevocation() {
        send(request(FOLLOWED, 2, "here"));
        revoke();

        hear(4, 0);

        assertDenied(answer());
    }

    @Test
    void aRevocationEndsTheIdlePartitionOfASession() {
        FetchResponseData first = broker.exchange(
                client, VERSION, request(LED, 4, "").setMaxWaitMs(0).setSessionEpoch(0));
        FetchRequestData unchanged = new FetchRequestData().setSessionId(first.sessionId());
        FetchResponseData idle = broker.exchange(client, VERSION, unchanged.setSessionEpoch(1));
        assertThat(idle.errorCode()).isZero();
        assertThat(idle.responses()).isEmpty();

        revoke();

        assertDenied(fetch(unchanged.setSessionEpoch(2)));
    }

    private void revoke() {
        broker.metadata().submit(new MetadataCommand.AlterAccess(List.of(), List.of(MAY_READ)));
    }

    private static void assertDenied(PartitionData answer) {
        assertThat(answer.errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        assertThat(answer.records().sizeInBytes()).isZero();
    }

    @Test
    void aWaitingFetchIsSentBackWhenTheFollowerLosesItsLeader() {
        send(request(FOLLOWED, 2, "here"));
        assertThat(client.outboundMessages()).isEmpty();
        broker.deliver(FOLLOWED, new ReplicaEvent.LeaderStreamClosed(OTHER, ReplicationStreamKind.IN_SYNC, STREAM));

        assertSentToTheLeader(answer());
    }

    @Test
    void theLeaderNamesTheFollowerAtOnceAndSendsNoRecords() {
        announceOthersAddress();
        beFollowed(FollowerReadState.WELCOME);

        for (long offset : List.of(0L, 4L)) {
            PartitionData answer = fetch(request(LED, offset, "there"));
            assertThat(answer.preferredReadReplica()).isEqualTo(OTHER.value());
            assertThat(answer.errorCode()).isZero();
            assertThat(answer.records().sizeInBytes()).isZero();
        }
        List.of("", "here", "elsewhere").forEach(this::assertServedByTheLeader);
        assertThat(fetch(request(LED, 9, "there")).errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
    }

    @Test
    void aSessionGetsThePreferredReplicaThoughNothingElseHasChanged() {
        announceOthersAddress();
        beFollowed(FollowerReadState.WELCOME);
        FetchResponseData first =
                broker.exchange(client, VERSION, request(LED, 4, "there").setSessionEpoch(0));

        PartitionData answer = fetch(new FetchRequestData()
                .setRackId("there")
                .setSessionId(first.sessionId())
                .setSessionEpoch(1));

        assertThat(answer.preferredReadReplica()).isEqualTo(OTHER.value());
    }

    @Test
    void theLeaderDoesNotNameAFollowerThatServesNoConsumers() {
        announceOthersAddress();
        beFollowed(FollowerReadState.REFUSED);

        assertServedByTheLeader("there");
    }

    @Test
    void theLeaderDoesNotNameAFollowerWithoutAKafkaListener() {
        beFollowed(FollowerReadState.WELCOME);

        assertServedByTheLeader("there");
    }

    private void assertServedByTheLeader(String rack) {
        PartitionData answer = fetch(request(LED, 0, rack));
        assertThat(answer.preferredReadReplica()).isEqualTo(-1);
        assertThat(answer.records().sizeInBytes()).isEqualTo(2 * BATCH_BYTES);
    }

    private static void assertSentToTheLeader(PartitionData answer) {
        assertThat(answer.errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(answer.preferredReadReplica()).isEqualTo(OTHER.value());
        assertThat(answer.divergingEpoch().epoch()).isEqualTo(-1);
    }

    private void place(BrokerId id, String rack) {
        broker.metadata()
                .submit(new MetadataCommand.AlterSettings(
                        SettingsOwner.broker(id), new TreeMap<>(Map.of("broker.rack", rack)), new TreeSet<>(), false));
    }

    private void announceOthersAddress() {
        broker.metadata()
                .submit(new MetadataCommand.AnnounceKafkaAddresses(
                        broker.metadata().image().brokers().get(OTHER).ref(),
                        List.of(new BrokerAddress("localhost", 9093, ""))));
    }

    private void beFollowed(FollowerReadState readers) {
        broker.lead(LEADER_EPOCH, true);
        List<EpochStart> epochs = List.of(new EpochStart(LEADER_EPOCH - 1, 0));
        broker.deliver(
                LED,
                new ReplicaEvent.FollowReceived(
                        OTHER,
                        FuzzedBroker.BROKER_EPOCH,
                        STREAM,
                        ReplicationStreamKind.IN_SYNC,
                        LEADER_EPOCH,
                        1,
                        0,
                        4,
                        epochs,
                        0));
        broker.deliver(LED, new ReplicaEvent.FollowerAcked(OTHER, STREAM, LEADER_EPOCH, 1, 4, 4, false, 0, readers));
    }

    private void hear(long highWatermark, long logStart) {
        broker.deliver(
                FOLLOWED,
                new ReplicaEvent.AppendReceived(
                        STREAM, LEADER_EPOCH, FOLLOW_NUMBER, 4, 4, highWatermark, logStart, null));
    }

    private static FetchRequestData request(PartitionId partition, long offset, String rack) {
        FetchRequestData.FetchPartition asked = new FetchRequestData.FetchPartition()
                .setPartition(partition.partition())
                .setFetchOffset(offset)
                .setPartitionMaxBytes(1 << 20);
        return new FetchRequestData()
                .setRackId(rack)
                .setMinBytes(1)
                .setMaxWaitMs(600_000)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(ServedBroker.TOPIC)
                        .setPartitions(List.of(asked))));
    }

    private PartitionData fetch(FetchRequestData request) {
        send(request);
        return answer();
    }

    private void send(FetchRequestData request) {
        broker.send(client, SampleRequests.frame(ApiKeys.FETCH, VERSION, request));
    }

    private PartitionData answer() {
        broker.settle(client);
        FetchResponseData response = (FetchResponseData) ServedBroker.answer(client, ApiKeys.FETCH, VERSION);
        return response.responses().getFirst().partitions().getFirst();
    }
}
