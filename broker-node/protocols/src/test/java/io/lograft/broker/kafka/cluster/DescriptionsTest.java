package io.lograft.broker.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import java.util.List;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Topics and the quorum, as Kafka's newer tools ask for them. */
final class DescriptionsTest {
    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void allTopicsAreDescribedPageByPage() {
        DescribeTopicPartitionsResponseData first = page(null, 2);
        assertThat(described(first)).containsExactly("__consumer_offsets [0]", "orders [0]");
        DescribeTopicPartitionsResponseData second = page(first.nextCursor(), 2);
        assertThat(described(second)).containsExactly("orders [1, 2]");
        assertThat(second.nextCursor()).isNull();
    }

    @Test
    void aFullPageEndsBeforeTheNextTopic() {
        DescribeTopicPartitionsResponseData first = page(null, 1);
        assertThat(described(first)).containsExactly("__consumer_offsets [0]");
        assertThat(described(page(first.nextCursor(), 5))).containsExactly("orders [0, 1, 2]");
    }

    @Test
    void noListIsMissing() {
        assertThat(page(null, 9).topics().find("orders").partitions())
                .allSatisfy(partition -> assertThat(partition)
                        .extracting(
                                DescribeTopicPartitionsResponsePartition::eligibleLeaderReplicas,
                                DescribeTopicPartitionsResponsePartition::lastKnownElr)
                        .doesNotContainNull());
    }

    private DescribeTopicPartitionsResponseData page(DescribeTopicPartitionsResponseData.Cursor from, int limit) {
        DescribeTopicPartitionsRequestData request =
                new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(limit);
        if (from != null) {
            request.setCursor(new Cursor().setTopicName(from.topicName()).setPartitionIndex(from.partitionIndex()));
        }
        return (DescribeTopicPartitionsResponseData) broker.ask(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, request);
    }

    private static List<String> described(DescribeTopicPartitionsResponseData page) {
        return page.topics().stream()
                .map(topic -> topic.name() + " "
                        + topic.partitions().stream()
                                .map(partition -> partition.partitionIndex())
                                .toList())
                .toList();
    }

    @Test
    void theQuorumIsDescribedAsTheReplicasOfItsLog() {
        DescribeQuorumResponseData response = (DescribeQuorumResponseData) broker.ask(
                ApiKeys.DESCRIBE_QUORUM,
                SampleRequests.of(ApiKeys.DESCRIBE_QUORUM, ApiKeys.DESCRIBE_QUORUM.latestVersion()));
        PartitionData log = response.topics().getFirst().partitions().getFirst();
        assertThat(log.leaderId()).isEqualTo(1);
        assertThat(log.leaderEpoch()).isEqualTo(4);
        assertThat(log.highWatermark()).isEqualTo(9);
        assertThat(log.currentVoters().getFirst().logEndOffset()).isEqualTo(9);
        assertThat(response.nodes().find(1).listeners().find("RAFT").port()).isEqualTo(7401);
    }
}
