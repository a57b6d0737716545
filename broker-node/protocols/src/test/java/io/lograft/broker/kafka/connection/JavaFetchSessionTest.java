package io.lograft.broker.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The session code of Java's consumer against the broker's. The consumer forgets the topics' ids when it has lost all
 * brokers, and fetches by name until it has new metadata.
 */
final class JavaFetchSessionTest {
    private static final Uuid ID = KafkaMetadataView.uuid(FuzzedBroker.TOPIC);
    private static final Uuid NO_ID = Uuid.ZERO_UUID;
    private static final short LAST_VERSION_WITH_NAMES = 12;

    private static final TopicPartition LED = new TopicPartition(ServedBroker.TOPIC, 0);
    private static final TopicPartition ELSEWHERE = new TopicPartition(ServedBroker.TOPIC, 1);
    /** The led partition has records there. */
    private static final long OFFSET = 2;

    private final ServedBroker broker = new ServedBroker();
    private final EmbeddedChannel client = broker.connect();
    private final FetchSessionHandler session = new FetchSessionHandler(new LogContext(), 1);
    private final List<Wish> wishes = new ArrayList<>();

    private record Wish(Uuid topicId, List<TopicPartition> partitions) {}

    @AfterEach
    void stop() {
        client.close();
        broker.close();
    }

    /** The third request names no partition, as nothing has changed for the client. Only its version is another. */
    @Test
    void aConsumerThatLearnsTheTopicsIdGetsItsRecords() {
        assertServed(new Wish(NO_ID, List.of(LED, ELSEWHERE)));
        assertServed(new Wish(ID, List.of(LED)));
        assertServed(new Wish(ID, List.of(LED)));
    }

    @Test
    void aConsumerGetsWhatItAsksForAfterAnyChangeOfNamesAndPartitions() {
        Random random = new Random(1);
        List<List<TopicPartition>> choices = List.of(List.of(LED), List.of(ELSEWHERE), List.of(LED, ELSEWHERE));
        for (int step = 0; step < 500; step++) {
            assertServed(new Wish(random.nextBoolean() ? ID : NO_ID, choices.get(random.nextInt(choices.size()))));
        }
    }

    /** Each partition has news for every fetch: records or an error. The client may have to begin one new session. */
    private void assertServed(Wish wish) {
        wishes.add(wish);
        Map<TopicPartition, PartitionData> got =
                fetch(wish).or(() -> fetch(wish)).orElseThrow();
        assertThat(got.keySet()).as("after %s", wishes).containsExactlyInAnyOrderElementsOf(wish.partitions());
        if (got.containsKey(LED)) {
            assertThat(FetchResponse.recordsSize(got.get(LED))).isPositive();
        }
    }

    /** What the consumer makes of the answer; empty if the session has ended. */
    private Optional<Map<TopicPartition, PartitionData>> fetch(Wish wish) {
        FetchRequest request = request(wish);
        FetchResponseData answer = broker.exchange(client, request.version(), request.data());
        FetchResponse response = FetchResponse.of(answer);
        if (!session.handleResponse(response, request.version())) {
            return Optional.empty();
        }
        Map<TopicPartition, PartitionData> understood =
                response.responseData(session.sessionTopicNames(), request.version());
        assertThat(answer.responses().stream().flatMap(topic -> topic.partitions().stream()))
                .as("the partitions that were sent, after %s", wishes)
                .hasSize(understood.size());
        return Optional.of(understood);
    }

    private FetchRequest request(Wish wish) {
        FetchSessionHandler.Builder next = session.newBuilder();
        for (TopicPartition partition : wish.partitions()) {
            next.add(partition, new FetchRequest.PartitionData(wish.topicId(), OFFSET, -1, 1 << 20, Optional.empty()));
        }
        FetchSessionHandler.FetchRequestData changes = next.build();
        short version = changes.canUseTopicIds() ? ApiKeys.FETCH.latestVersion(false) : LAST_VERSION_WITH_NAMES;
        return FetchRequest.Builder.forConsumer(version, 0, 1, changes.toSend())
                .metadata(changes.metadata())
                .removed(changes.toForget())
                .replaced(changes.toReplace())
                .build(version);
    }
}
