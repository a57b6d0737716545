package io.lograft.broker.kafka.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.mirror.MirrorFetchResult;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;

/** What the answers of a source mean for a mirror. */
final class SourceAnswersTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void anEmptyAnswerWithAThrottleTimeIsNoTrouble() {
        assertThat(answer(new FetchResponseData().setThrottleTimeMs(800)))
                .isInstanceOf(MirrorFetchResult.Throttled.class);
        assertThat(answer(new FetchResponseData())).isInstanceOf(MirrorFetchResult.Unavailable.class);
    }

    @Test
    void aGroupThatMayNotBeDescribedDoesNotStopTheOthers() {
        assertThat(group(Errors.GROUP_AUTHORIZATION_FAILED).kind())
                .isEqualTo(SourceClusterClient.GroupState.Kind.FORBIDDEN);
        assertThatThrownBy(() -> group(Errors.NOT_COORDINATOR)).hasMessageContaining("NOT_COORDINATOR");
    }

    private static MirrorFetchResult answer(FetchResponseData response) {
        return new MirrorFetchRequest(
                        List.of(new SourceClusterClient.Read(ORDERS, new TopicId(1, 1), 0, 0, -1)), 0, 1_000)
                .results(FetchResponse.of(response))
                .get(ORDERS);
    }

    private static SourceClusterClient.GroupState group(Errors error) {
        return MirrorGroupOffsetReader.state(
                new ListedGroup().setGroupId("secret"), new OffsetFetchResponseGroup().setErrorCode(error.code()));
    }
}
