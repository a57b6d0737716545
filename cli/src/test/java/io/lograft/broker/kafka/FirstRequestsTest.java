package io.lograft.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.service.LeaderReadinessGate;
import io.lograft.model.PartitionId;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests for a partition that the broker is about to lead. */
final class FirstRequestsTest {
    private final ServedBroker broker = new ServedBroker(new ScriptedQueues());
    private final CompletableFuture<Void> leading = new CompletableFuture<>();
    private final List<PartitionId> awaited = new ArrayList<>();

    @BeforeEach
    void holdRequests() {
        broker.waitBy(partitions -> {
            awaited.addAll(partitions.get());
            return partitions.get().isEmpty() ? CompletableFuture.completedFuture(null) : leading;
        });
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "PRODUCE",
                "FETCH",
                "SHARE_FETCH",
                "LIST_OFFSETS",
                "OFFSET_FOR_LEADER_EPOCH",
                "DELETE_RECORDS",
                "DESCRIBE_PRODUCERS"
            })
    void aRequestForALeaderWaitsAndSoDoThoseBehindIt(ApiKeys api) {
        ApiMessage request = SampleRequests.of(api, api.latestVersion(false));
        if (request instanceof DescribeProducersRequestData producers) {
            producers.setTopics(new DescribeProducersRequestData.TopicRequestCollection(
                    List.of(new DescribeProducersRequestData.TopicRequest()
                            .setName(ServedBroker.TOPIC)
                            .setPartitionIndexes(List.of(0)))));
        }
        EmbeddedChannel client = broker.send(SampleRequests.frame(api, api.latestVersion(false), request));
        broker.send(client, SampleRequests.frame(ApiKeys.API_VERSIONS, (short) 3));
        assertThat(awaited).isNotEmpty();
        assertThat(client.outboundMessages()).isEmpty();

        leading.complete(null);
        broker.settleTransactions(client);

        assertThat(client.outboundMessages()).isNotEmpty();
        client.finishAndReleaseAll();
    }

    @Test
    void theRecordsOfAProducerThatHasLeftMeanwhileAreWritten() {
        long endBefore = write();
        EmbeddedChannel client = broker.send(SampleRequests.frame(ApiKeys.PRODUCE, (short) 9, produce(0)));
        client.pipeline().fireChannelInactive();
        broker.settle(client);
        assertThat(write()).isEqualTo(endBefore + 2);

        leading.complete(null);
        broker.settleTransactions(client);

        assertThat(write()).isEqualTo(endBefore + 6);
        client.finishAndReleaseAll();
    }

    /** Writes two records without waiting, and returns the offset of the first. */
    private long write() {
        broker.waitBy(LeaderReadinessGate.NONE);
        EmbeddedChannel other = broker.connect();
        ProduceResponseData answer = broker.exchange(other, 9, produce(1));
        other.finishAndReleaseAll();
        holdRequests();
        return answer.responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .baseOffset();
    }

    private static ProduceRequestData produce(int acks) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) acks).setTimeoutMs(1_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(ServedBroker.TOPIC)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(FuzzedBroker.batch()))))));
        return request;
    }
}
