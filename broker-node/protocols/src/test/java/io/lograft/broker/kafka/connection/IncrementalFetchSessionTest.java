package io.lograft.broker.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.connection.IncrementalFetchSession.Naming;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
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
    void aFailureIsToldUntilItIsOver() {
        FetchResponseData first = fetch(0, 0, at(0, 4), at(9, 0));
        assertThat(only(fetch(first.sessionId(), 1)).errorCode())
                .isEqualTo(only(fetch(first.sessionId(), 2)).errorCode());
        assertThat(fetch(first.sessionId(), 3, forget(9)).responses()).isEmpty();
    }

    @Test
    void aSessionThatIsNotKnownIsBegunAnew() {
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
