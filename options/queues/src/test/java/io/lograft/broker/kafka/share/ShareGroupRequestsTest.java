package io.lograft.broker.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.ScriptedQueues;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.queue.service.QueueOperations.QueueTopics;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.QueuePartitionReport;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The requests about a share group that go to its coordinator. */
final class ShareGroupRequestsTest {
    private static final String QUEUE = "billing";

    private final ScriptedQueues queues = new ScriptedQueues();
    private final ServedBroker broker = new ServedBroker(queues);
    private final EmbeddedChannel client = broker.connect();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aShareGroupIsListedAndDescribedOnlyAsOne() {
        broker.allowTransactions();
        assertThat(heartbeat(0).assignment().topicPartitions().getFirst().partitions())
                .containsExactly(0, 1, 2);

        ListGroupsResponseData listed =
                broker.exchange(client, 5, new ListGroupsRequestData().setTypesFilter(List.of("Share")));
        ShareGroupDescribeResponseData described = broker.exchange(
                client,
                1,
                new ShareGroupDescribeRequestData()
                        .setGroupIds(List.of(QUEUE, "none"))
                        .setIncludeAuthorizedOperations(true));
        DescribeGroupsResponseData asClassic =
                broker.exchange(client, 6, new DescribeGroupsRequestData().setGroups(List.of(QUEUE)));

        assertThat(listed.groups())
                .extracting(group -> group.groupId() + " " + group.protocolType())
                .containsExactly("billing share");
        assertThat(described.groups().getFirst().members().getFirst().subscribedTopicNames())
                .containsExactly(ServedBroker.TOPIC);
        assertThat(described.groups().getFirst().authorizedOperations()).isPositive();
        assertThat(described.groups().getLast().errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
        assertThat(asClassic.groups().getFirst().errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    }

    @Test
    void theGroupIsDeletedOnlyWhenItIsEmptyAndItsStateIsGone() {
        broker.allowTransactions();
        heartbeat(0);
        assertThat(delete()).isEqualTo(Errors.NON_EMPTY_GROUP);
        assertThat(queues.calls).isEmpty();
        heartbeat(-1);

        queues.topics = new QueueTopics(ErrorCode.NOT_LEADER, "moved", List.of());
        assertThat(delete()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        queues.topics = new QueueTopics(ErrorCode.NONE, "", List.of());
        assertThat(delete()).isEqualTo(Errors.NONE);

        assertThat(delete()).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        assertThat(queues.calls).containsExactly("delete all", "delete all");
    }

    @Test
    void offsetsAreSetOnlyWhileTheGroupIsEmpty() {
        broker.allowTransactions();
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(QUEUE);
        request.topics()
                .add(new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(ServedBroker.TOPIC)
                        .setPartitions(Stream.of(1, 7)
                                .map(number ->
                                        new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition()
                                                .setPartitionIndex(number)
                                                .setStartOffset(5))
                                .toList()));

        AlterShareGroupOffsetsResponseData whileEmpty = broker.exchange(client, 0, request);
        assertThat(heartbeat(0).errorCode()).isZero();
        AlterShareGroupOffsetsResponseData withMember = broker.exchange(client, 0, request);

        assertThat(whileEmpty.responses().find(ServedBroker.TOPIC).partitions())
                .extracting(partition -> Errors.forCode(partition.errorCode()))
                .containsExactly(Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(withMember.errorCode()).isEqualTo(Errors.NON_EMPTY_GROUP.code());
        assertThat(queues.calls).containsExactly("Reset[unfinished=5, cause=OPERATOR] 1");
    }

    @Test
    void theLagCountsAllUnfinishedRecordsInTheVersionsThatHaveIt() {
        broker.allowTransactions();
        heartbeat(0);
        queues.status = QueuePartitionReport.newBuilder()
                .setStartOffset(4)
                .setEndOffset(100)
                .setReady(10)
                .setLeased(2)
                .setWaiting(1)
                .setBehind(7)
                .setDead(3)
                .build();
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(QUEUE)
                        .setTopics(null)));

        for (int version = 0; version <= 1; version++) {
            DescribeShareGroupOffsetsResponseData answer = broker.exchange(client, version, request);
            assertThat(answer.groups().getFirst().topics().getFirst().partitions())
                    .hasSize(3)
                    .extracting(partition -> partition.startOffset() + " " + partition.lag())
                    .containsOnly(version == 0 ? "4 -1" : "4 20");
        }
    }

    private ShareGroupHeartbeatResponseData heartbeat(int epoch) {
        return broker.exchange(
                client,
                1,
                new ShareGroupHeartbeatRequestData()
                        .setGroupId(QUEUE)
                        .setMemberId("m")
                        .setMemberEpoch(epoch)
                        .setSubscribedTopicNames(List.of(ServedBroker.TOPIC)));
    }

    private Errors delete() {
        DeleteGroupsResponseData answer =
                broker.exchange(client, 2, new DeleteGroupsRequestData().setGroupsNames(List.of(QUEUE)));
        return Errors.forCode(answer.results().find(QUEUE).errorCode());
    }
}
