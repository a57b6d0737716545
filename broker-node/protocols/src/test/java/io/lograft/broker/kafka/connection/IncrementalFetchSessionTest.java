package io.lograft.broker.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.access.TestAccess;
import io.lograft.broker.api.NothingElse;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.connection.IncrementalFetchSession.Conditions;
import io.lograft.broker.kafka.connection.IncrementalFetchSession.Naming;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.model.Isolation;
import io.lograft.model.TopicId;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Fetches as a Java consumer sends them: all partitions once, then only what changes. */
final class IncrementalFetchSessionTest {
    private static final Uuid TOPIC = KafkaMetadataView.uuid(FuzzedBroker.TOPIC);

    private final ServedBroker broker = new ServedBroker();
    private final EmbeddedChannel client = broker.connect();

    @AfterEach
    void stop() {
        client.close();
        broker.close();
    }

    @Test
    void aClientHearsOnlyOfPartitionsWithNews() {
        FetchResponseData first = fetch(0, 0, at(0, 4));
        assertThat(first.sessionId()).isPositive();
        assertThat(first.responses()).hasSize(1);

        assertThat(fetch(first.sessionId(), 1).responses()).isEmpty();

        broker.ask(ApiKeys.PRODUCE, SampleRequests.of(ApiKeys.PRODUCE, ApiKeys.PRODUCE.latestVersion()));
        PartitionData news = only(fetch(first.sessionId(), 2));
        assertThat(news.records().sizeInBytes()).isPositive();
        assertThat(news.highWatermark()).isEqualTo(6);

        assertThat(fetch(first.sessionId(), 3, at(0, 6)).responses()).isEmpty();
        assertThat(only(fetch(first.sessionId(), 4, at(0, 4))).records().sizeInBytes())
                .isPositive();
    }

    @Test
    void aPartitionThatIsReadToItsEndIsLeftAloneUntilItsRecordsWakeAWaitingFetch() {
        int id = fetch(0, 0, at(0, 4)).sessionId();
        short version = ApiKeys.FETCH.latestVersion(false);
        broker.send(
                client,
                SampleRequests.frame(
                        ApiKeys.FETCH, version, request(id, 1).setMinBytes(1).setMaxWaitMs(60_000)));
        assertThat(client.outboundMessages()).isEmpty();
        assertThat(client.pipeline().get(KafkaConnection.class).fetchSession().active())
                .isEmpty();

        broker.ask(ApiKeys.PRODUCE, SampleRequests.of(ApiKeys.PRODUCE, ApiKeys.PRODUCE.latestVersion()));
        broker.settle(client);

        PartitionData news = only((FetchResponseData) ServedBroker.answer(client, ApiKeys.FETCH, version));
        assertThat(news.records().sizeInBytes()).isPositive();
    }

    @Test
    void anIdlePartitionTellsOfANewLeaderEpoch() {
        FetchRequestData position = at(0, 4);
        position.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(FuzzedBroker.LEADER_EPOCH);
        int id = fetch(0, 0, position).sessionId();

        broker.lead(FuzzedBroker.LEADER_EPOCH + 1, false);

        assertThat(only(fetch(id, 1)).errorCode()).isEqualTo(Errors.FENCED_LEADER_EPOCH.code());
    }

    @Test
    void anIdlePartitionIsCheckedAgainAfterNewMetadataOrAPauseOfItsClient() {
        try (FuzzedBroker replicas = new FuzzedBroker()) {
            IncrementalFetchSession session = new IncrementalFetchSession(2);
            ManualLoop time = new ManualLoop();
            int id = begin(session, 0, 0, at(0, 4));
            assertThat(openedBy(session, id, 1, replicas, time)).isOne();
            assertThat(openedBy(session, id, 2, replicas, time)).isZero();

            broker.metadata().topic(new TopicId(9, 9), "other", 1);
            assertThat(openedBy(session, id, 3, replicas, time)).isOne();
            time.pass(IncrementalFetchSession.EXPIRY_CHECK_MS);
            assertThat(openedBy(session, id, 4, replicas, time)).isZero();

            time.pass(2 * IncrementalFetchSession.EXPIRY_CHECK_MS);
            assertThat(openedBy(session, id, 5, replicas, time)).isOne();
        }
    }

    /** Serves a request that changes nothing, and returns how many partitions it had to open. */
    private int openedBy(IncrementalFetchSession session, int id, int epoch, FuzzedBroker replicas, ManualLoop time) {
        assertThat(session.begin(request(id, epoch), Naming.IDS)).isEqualTo(Errors.NONE);
        session.serve(
                new Conditions(broker.metadata().image(), TestAccess.user("ann"), "", (byte) 0, (short) 17), () -> {});
        List<FetchSessionPartition> opened = session.active();
        for (FetchSessionPartition partition : opened) {
            FetchStartPosition start =
                    new FetchStartPosition(4, -1, -1, FetchStartPosition.Style.REQUEST, Isolation.UNCOMMITTED, "");
            PartitionFetchCursor cursor = replicas.reader(new NothingElse(), FetchBatchSource.LOCAL)
                    .open(FuzzedBroker.LED, start, Tenant.UNKNOWN, time.loop(), partition::wake);
            assertThat(cursor.poll()).isFalse();
            assertThat(session.tryKeep(partition, cursor, time.loop())).isTrue();
        }
        session.end(new FetchResponseData());
        return opened.size();
    }

    @Test
    void aLastStableOffsetThatAloneHasMovedIsNews() {
        IncrementalFetchSession session = new IncrementalFetchSession(2);
        int id = begin(session, 0, 0, at(0, 4));

        assertThat(List.of(isTold(session, id, 1, 2), isTold(session, id, 2, 2), isTold(session, id, 3, 4)))
                .containsExactly(true, false, true);
    }

    private static boolean isTold(IncrementalFetchSession session, int id, int epoch, long lastStableOffset) {
        assertThat(session.begin(request(id, epoch), Naming.IDS)).isEqualTo(Errors.NONE);
        FetchableTopicResponse topic = new FetchableTopicResponse().setTopicId(TOPIC);
        topic.partitions()
                .add(new PartitionData()
                        .setHighWatermark(9)
                        .setLastStableOffset(lastStableOffset)
                        .setRecords(FetchResponseRecords.NONE));
        FetchResponseData response = new FetchResponseData();
        response.responses().add(topic);
        session.end(response);
        return !response.responses().isEmpty();
    }

    @Test
    void aPartitionsErrorIsRepeatedUntilTheSessionForgetsThePartition() {
        FetchResponseData first = fetch(0, 0, at(0, 4), at(9, 0));
        assertThat(only(fetch(first.sessionId(), 1)).errorCode())
                .isEqualTo(only(fetch(first.sessionId(), 2)).errorCode());
        assertThat(fetch(first.sessionId(), 3, forget(9)).responses()).isEmpty();
    }

    @Test
    void anUnknownOrClosedSessionOrAWrongEpochIsAnError() {
        int session = fetch(0, 0, at(0, 4)).sessionId();
        assertThat(error(fetch(session, 7))).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
        assertThat(error(fetch(session + 1, 1))).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);

        assertThat(fetch(session, -1, at(0, 4)).sessionId()).isZero();
        assertThat(error(fetch(session, 1))).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void aSessionHasSoManyPartitionsAtMost() {
        IncrementalFetchSession session = new IncrementalFetchSession(2);
        assertThat(begin(session, 0, 0, at(0, 0), at(1, 0), at(2, 0))).isZero();
        int id = begin(session, 0, 0, at(0, 0), at(1, 0));
        assertThat(id).isPositive();
        assertThat(begin(session, id, 1, at(0, 1), at(1, 1))).isEqualTo(id);
        assertThat(session.begin(request(id, 2, at(2, 0)), Naming.IDS)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    private static int begin(IncrementalFetchSession session, int id, int epoch, FetchRequestData... partitions) {
        assertThat(session.begin(request(id, epoch, partitions), Naming.IDS)).isEqualTo(Errors.NONE);
        FetchResponseData response = new FetchResponseData();
        session.end(response);
        return response.sessionId();
    }

    private static FetchRequestData at(int partition, long offset) {
        return new FetchRequestData()
                .setTopics(List.of(new FetchTopic()
                        .setTopicId(TOPIC)
                        .setPartitions(List.of(new FetchPartition()
                                .setPartition(partition)
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(1 << 20)))));
    }

    private static FetchRequestData forget(int partition) {
        return new FetchRequestData()
                .setForgottenTopicsData(
                        List.of(new ForgottenTopic().setTopicId(TOPIC).setPartitions(List.of(partition))));
    }

    private static FetchRequestData request(int session, int epoch, FetchRequestData... parts) {
        return new FetchRequestData()
                .setSessionId(session)
                .setSessionEpoch(epoch)
                .setTopics(Arrays.stream(parts)
                        .flatMap(part -> part.topics().stream())
                        .toList())
                .setForgottenTopicsData(Arrays.stream(parts)
                        .flatMap(part -> part.forgottenTopicsData().stream())
                        .toList());
    }

    private FetchResponseData fetch(int session, int epoch, FetchRequestData... parts) {
        return (FetchResponseData) broker.ask(client, ApiKeys.FETCH, request(session, epoch, parts));
    }

    private static Errors error(FetchResponseData response) {
        return Errors.forCode(response.errorCode());
    }

    private static PartitionData only(FetchResponseData response) {
        assertThat(response.responses()).hasSize(1);
        FetchableTopicResponse topic = response.responses().getFirst();
        assertThat(topic.partitions()).hasSize(1);
        return topic.partitions().getFirst();
    }
}
