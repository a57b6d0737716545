package io.lograft.broker.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Members whose partitions the coordinator assigns. */
final class ConsumerHeartbeatTest {
    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    private ConsumerGroupHeartbeatResponseData ask(ConsumerGroupHeartbeatRequestData request) {
        return (ConsumerGroupHeartbeatResponseData) broker.ask(ApiKeys.CONSUMER_GROUP_HEARTBEAT, request);
    }

    private static ConsumerGroupHeartbeatRequestData joining() {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId("readers")
                .setMemberId("one")
                .setMemberEpoch(0)
                .setRebalanceTimeoutMs(60_000)
                .setTopicPartitions(List.of());
    }

    /** By this code a client tells its program what is wrong; by others it tries again. */
    @Test
    void aPatternThatIsNoneIsCalledSo() {
        ConsumerGroupHeartbeatResponseData answer = ask(joining().setSubscribedTopicRegex("orders("));
        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(answer.errorMessage()).contains("orders(");
        assertThat(ask(joining().setSubscribedTopicRegex("ord.*")).errorCode()).isZero();
    }

    /** Each request here comes by a new connection. */
    @Test
    void fieldsOmittedFromAHeartbeatKeepTheirValues() {
        ConsumerGroupHeartbeatResponseData joined =
                ask(joining().setInstanceId("i").setSubscribedTopicNames(List.of(ServedBroker.TOPIC)));
        assertThat(joined.assignment().topicPartitions()).isNotEmpty();
        ConsumerGroupHeartbeatResponseData next = ask(new ConsumerGroupHeartbeatRequestData()
                .setGroupId("readers")
                .setMemberId("one")
                .setMemberEpoch(joined.memberEpoch()));
        assertThat(next).isEqualTo(joined);
    }

    private Errors error(ConsumerGroupHeartbeatRequestData request) {
        return Errors.forCode(ask(request.setSubscribedTopicNames(List.of(ServedBroker.TOPIC)))
                .errorCode());
    }

    @Test
    void aSecondMemberWithTheSameInstanceIdGetsUnreleasedInstanceId() {
        assertThat(error(joining().setInstanceId("host-1"))).isEqualTo(Errors.NONE);
        assertThat(error(joining().setMemberId("two").setInstanceId("host-1")))
                .isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
        assertThat(error(joining().setMemberEpoch(1))).isEqualTo(Errors.NONE);
        assertThat(error(joining().setMemberId("two").setInstanceId("host-1")))
                .isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
    }

    @Test
    void aGroupHasItsOwnHeartbeatIntervalUpToAThirdOfItsSession() {
        ConsumerGroupHeartbeatRequestData request = joining().setSubscribedTopicNames(List.of(ServedBroker.TOPIC));
        assertThat(ask(request).heartbeatIntervalMs()).isEqualTo(3_000);
        set("consumer.heartbeat.interval.ms", "7000");
        assertThat(ask(request).heartbeatIntervalMs()).isEqualTo(7_000);
        set("consumer.heartbeat.interval.ms", "40000");
        assertThat(ask(request).heartbeatIntervalMs())
                .as("of a session of 45 s")
                .isEqualTo(15_000);
        set("consumer.session.timeout.ms", "6000");
        assertThat(ask(request).heartbeatIntervalMs()).isEqualTo(2_000);
    }

    private void set(String key, String value) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.GROUP.id())
                .setResourceName("readers");
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setValue(value));
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        broker.ask(ApiKeys.INCREMENTAL_ALTER_CONFIGS, request);
    }

    @Test
    void anUnknownAssignorIsCalledSo() {
        assertThat(error(joining().setServerAssignor("fancy"))).isEqualTo(Errors.UNSUPPORTED_ASSIGNOR);
    }

    @Test
    void aMemberWithItsCurrentEpochCommitsAnyPartition() {
        int epoch = ask(joining().setSubscribedTopicNames(List.of("other"))).memberEpoch();

        assertThat(commit("one", epoch, 5)).isEqualTo(Errors.NONE);
        assertThat(commit("one", epoch - 1, 5)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(commit("one", epoch + 1, 5)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
    }

    @Test
    void offsetsAreFetchedByMembersAndByThoseWhoNameNoEpoch() {
        int epoch = ask(joining().setSubscribedTopicNames(List.of("other"))).memberEpoch();

        assertThat(fetch("readers", "one", epoch)).isEqualTo(Errors.NONE);
        assertThat(fetch("readers", null, -1)).isEqualTo(Errors.NONE);
        assertThat(fetch("readers", "stranger", epoch)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(fetch("readers", "one", epoch + 5)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
    }

    @Test
    void theGroupWithoutANameHasOffsetsButNoMembers() {
        assertThat(fetch("", null, -1)).isEqualTo(Errors.NONE);
        assertThat(error(joining().setGroupId(""))).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void aMemberMustMakeItsOwnId() {
        assertThat(error(joining().setMemberId(""))).isEqualTo(Errors.INVALID_REQUEST);
    }

    private Errors fetch(String group, String memberId, int epoch) {
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                        .setGroupId(group)
                        .setMemberId(memberId)
                        .setMemberEpoch(epoch)
                        .setTopics(null)));
        OffsetFetchResponseData answer = broker.exchange(broker.connect(), 9, request);
        return Errors.forCode(answer.groups().getFirst().errorCode());
    }

    @Test
    void aConsumerThatOnlyAssignsCommitsAndGivesUpItsPosition() {
        assertThat(commit("made-up", -1, 5)).isEqualTo(Errors.NONE);
        assertThat(commit("made-up", -1, -2)).isEqualTo(Errors.NONE);
    }

    private Errors commit(String memberId, int epoch, long offset) {
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId("readers")
                .setMemberId(memberId)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setTopicId(KafkaMetadataView.uuid(FuzzedBroker.TOPIC))
                        .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setCommittedOffset(offset)))));
        OffsetCommitResponseData answer = (OffsetCommitResponseData) broker.ask(ApiKeys.OFFSET_COMMIT, request);
        return Errors.forCode(answer.topics().getFirst().partitions().getFirst().errorCode());
    }
}
