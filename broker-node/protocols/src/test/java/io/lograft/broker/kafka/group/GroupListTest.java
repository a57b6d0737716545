package io.lograft.broker.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Groups as Kafka's tools list them. */
final class GroupListTest {

    /** Consumers that are given their partitions commit without being members. */
    @Test
    void aGroupOfOffsetsAloneIsAClassicOneWithoutAProtocol() {
        try (ServedBroker broker = new ServedBroker()) {
            OffsetCommitResponseData committed = (OffsetCommitResponseData) broker.ask(
                    ApiKeys.OFFSET_COMMIT,
                    new OffsetCommitRequestData()
                            .setGroupId("alone")
                            .setGenerationIdOrMemberEpoch(-1)
                            .setTopics(List.of(new OffsetCommitRequestTopic()
                                    .setTopicId(KafkaMetadataView.uuid(FuzzedBroker.TOPIC))
                                    .setPartitions(List.of(new OffsetCommitRequestPartition()
                                            .setPartitionIndex(0)
                                            .setCommittedOffset(1))))));
            assertThat(committed.topics().getFirst().partitions().getFirst().errorCode())
                    .isZero();

            ListGroupsResponseData listed =
                    (ListGroupsResponseData) broker.ask(ApiKeys.LIST_GROUPS, new ListGroupsRequestData());
            assertThat(listed.groups())
                    .containsExactly(new ListedGroup()
                            .setGroupId("alone")
                            .setProtocolType("")
                            .setGroupState("Empty")
                            .setGroupType("classic"));

            ConsumerGroupDescribeResponseData described = (ConsumerGroupDescribeResponseData) broker.ask(
                    ApiKeys.CONSUMER_GROUP_DESCRIBE,
                    new ConsumerGroupDescribeRequestData().setGroupIds(List.of("alone")));
            assertThat(Errors.forCode(described.groups().getFirst().errorCode()))
                    .as("a tool asks for it as a classic one then")
                    .isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        }
    }
}
