package io.lograft.broker.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

final class ResponseErrorCodeFinderTest {
    private static final short ERROR = 6;

    @Test
    void anEmptyAnswerOfAnyKindHasNoError() {
        for (ApiKeys api : ApiKeys.clientApis()) {
            assertThat(ResponseErrorCodeFinder.first(api.messageType.newResponse()))
                    .as(api.name)
                    .isZero();
        }
    }

    @Test
    void anErrorIsFoundAtAnyDepth() {
        ProduceResponseData produced = new ProduceResponseData();
        produced.responses()
                .add(new ProduceResponseData.TopicProduceResponse()
                        .setPartitionResponses(
                                List.of(new ProduceResponseData.PartitionProduceResponse().setErrorCode(ERROR))));
        FetchResponseData fetched = new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setPartitions(List.of(new FetchResponseData.PartitionData().setErrorCode(ERROR)))));
        OffsetCommitResponseData committed = new OffsetCommitResponseData()
                .setTopics(List.of(new OffsetCommitResponseData.OffsetCommitResponseTopic()
                        .setPartitions(List.of(
                                new OffsetCommitResponseData.OffsetCommitResponsePartition(),
                                new OffsetCommitResponseData.OffsetCommitResponsePartition().setErrorCode(ERROR)))));

        assertThat(Stream.of(produced, fetched, committed, new HeartbeatResponseData().setErrorCode(ERROR))
                        .map(ResponseErrorCodeFinder::first))
                .containsOnly(ERROR);
    }
}
