package io.lograft.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Ordinary requests with one thing that makes no sense: each is refused by its code, and others are served as before. */
final class BadRequestsTest {
    private static final Uuid NOBODYS = new Uuid(5, 5);
    private static final String LONG = "x".repeat(300);

    private final ServedBroker broker = new ServedBroker();
    private final List<DynamicTest> cases = new ArrayList<>();

    @AfterEach
    void stop() {
        broker.close();
    }

    @TestFactory
    List<DynamicTest> eachBadRequestIsRefusedAndTheBrokerKeepsWorking() {
        bad("acks of 7", ApiKeys.PRODUCE, Errors.INVALID_REQUIRED_ACKS, (ProduceRequestData r) -> r.setAcks((short) 7));
        bad(
                "records for a topic id that nobody has",
                ApiKeys.PRODUCE,
                Errors.UNKNOWN_TOPIC_ID,
                (ProduceRequestData r) -> r.topicData().iterator().next().setTopicId(NOBODYS));
        bad(
                "records for partition 99",
                ApiKeys.PRODUCE,
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                (ProduceRequestData r) -> first(r).setIndex(99));
        bad(
                "records for partition -1",
                ApiKeys.PRODUCE,
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                (ProduceRequestData r) -> first(r).setIndex(-1));
        bad(
                "no records",
                ApiKeys.PRODUCE,
                Errors.INVALID_RECORD,
                (ProduceRequestData r) -> first(r).setRecords(records(new byte[0])));
        bad(
                "text in place of records",
                ApiKeys.PRODUCE,
                Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT,
                (ProduceRequestData r) -> first(r).setRecords(records(LONG.getBytes(StandardCharsets.US_ASCII))));
        bad(
                "a batch cut in half",
                ApiKeys.PRODUCE,
                Errors.CORRUPT_MESSAGE,
                (ProduceRequestData r) -> first(r).setRecords(records(Arrays.copyOf(FuzzedBroker.batch(), 70))));
        bad(
                "a batch with a wrong bit",
                ApiKeys.PRODUCE,
                Errors.CORRUPT_MESSAGE,
                (ProduceRequestData r) -> first(r).setRecords(records(changed(FuzzedBroker.batch().length - 1))));
        bad(
                "a batch of format 1",
                ApiKeys.PRODUCE,
                Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT,
                (ProduceRequestData r) -> first(r).setRecords(records(changed(16))));
        bad(
                "a batch of 70 KB",
                ApiKeys.PRODUCE,
                Errors.MESSAGE_TOO_LARGE,
                (ProduceRequestData r) -> first(r).setRecords(records(large())));
        bad(
                "records for a follower",
                ApiKeys.PRODUCE,
                Errors.NOT_LEADER_OR_FOLLOWER,
                (ProduceRequestData r) -> first(r).setIndex(2));
        bad(
                "a fetch beyond the end",
                ApiKeys.FETCH,
                Errors.OFFSET_OUT_OF_RANGE,
                (FetchRequestData r) ->
                        r.topics().getFirst().partitions().getFirst().setFetchOffset(1_000));
        bad(
                "a fetch below 0",
                ApiKeys.FETCH,
                Errors.OFFSET_OUT_OF_RANGE,
                (FetchRequestData r) ->
                        r.topics().getFirst().partitions().getFirst().setFetchOffset(-3));
        bad(
                "a fetch of partition 99",
                ApiKeys.FETCH,
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                (FetchRequestData r) ->
                        r.topics().getFirst().partitions().getFirst().setPartition(99));
        bad(
                "a fetch of an unknown topic id",
                ApiKeys.FETCH,
                Errors.UNKNOWN_TOPIC_ID,
                (FetchRequestData r) -> r.topics().getFirst().setTopicId(NOBODYS));
        bad(
                "a fetch in a later leader epoch",
                ApiKeys.FETCH,
                Errors.UNKNOWN_LEADER_EPOCH,
                (FetchRequestData r) ->
                        r.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(99));
        bad(
                "a fetch in a former leader epoch",
                ApiKeys.FETCH,
                Errors.FENCED_LEADER_EPOCH,
                (FetchRequestData r) ->
                        r.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(0));
        bad(
                "a fetch session that nobody has begun",
                ApiKeys.FETCH,
                Errors.FETCH_SESSION_ID_NOT_FOUND,
                (FetchRequestData r) -> r.setSessionId(9).setSessionEpoch(9));
        bad(
                "an offset for time -9",
                ApiKeys.LIST_OFFSETS,
                Errors.INVALID_REQUEST,
                (ListOffsetsRequestData r) ->
                        r.topics().getFirst().partitions().getFirst().setTimestamp(-9));
        bad(
                "an offset of an unknown topic",
                ApiKeys.LIST_OFFSETS,
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                (ListOffsetsRequestData r) -> r.topics().getFirst().setName("none"));
        bad(
                "metadata of a topic that cannot be",
                ApiKeys.METADATA,
                Errors.INVALID_TOPIC_EXCEPTION,
                (MetadataRequestData r) ->
                        r.setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName("no/name"))));
        bad(
                "metadata of an unknown topic id",
                ApiKeys.METADATA,
                Errors.UNKNOWN_TOPIC_ID,
                (MetadataRequestData r) -> r.setTopics(List.of(new MetadataRequestData.MetadataRequestTopic()
                        .setName(null)
                        .setTopicId(NOBODYS))));
        bad(
                "a topic of 0 partitions",
                ApiKeys.CREATE_TOPICS,
                Errors.INVALID_PARTITIONS,
                (CreateTopicsRequestData r) -> r.topics().iterator().next().setNumPartitions(0));
        bad(
                "a topic with 99 replicas",
                ApiKeys.CREATE_TOPICS,
                Errors.INVALID_REPLICATION_FACTOR,
                (CreateTopicsRequestData r) -> r.topics().iterator().next().setReplicationFactor((short) 99));
        bad(
                "a topic that is there",
                ApiKeys.CREATE_TOPICS,
                Errors.TOPIC_ALREADY_EXISTS,
                (CreateTopicsRequestData r) -> r.topics().iterator().next().setName(ServedBroker.TOPIC));
        bad(
                "a topic with a long name",
                ApiKeys.CREATE_TOPICS,
                Errors.INVALID_TOPIC_EXCEPTION,
                (CreateTopicsRequestData r) -> r.topics().iterator().next().setName(LONG));
        bad(
                "a topic with an unknown setting",
                ApiKeys.CREATE_TOPICS,
                Errors.INVALID_CONFIG,
                (CreateTopicsRequestData r) -> r.topics()
                        .iterator()
                        .next()
                        .configs()
                        .add(new CreateTopicsRequestData.CreatableTopicConfig()
                                .setName("colour")
                                .setValue("red")));
        bad(
                "the deletion of the groups' topic",
                ApiKeys.DELETE_TOPICS,
                Errors.INVALID_REQUEST,
                (DeleteTopicsRequestData r) -> r.topics().getFirst().setName("__consumer_offsets"));
        bad(
                "fewer partitions",
                ApiKeys.CREATE_PARTITIONS,
                Errors.INVALID_PARTITIONS,
                (CreatePartitionsRequestData r) -> r.topics().iterator().next().setCount(1));
        bad(
                "a group without a name",
                ApiKeys.JOIN_GROUP,
                Errors.INVALID_GROUP_ID,
                (JoinGroupRequestData r) -> r.setMemberId("m").setGroupId(""));
        bad(
                "a session of 1 ms",
                ApiKeys.JOIN_GROUP,
                Errors.INVALID_SESSION_TIMEOUT,
                (JoinGroupRequestData r) -> r.setMemberId("m").setSessionTimeoutMs(1));
        bad(
                "a heartbeat of nobody",
                ApiKeys.HEARTBEAT,
                Errors.UNKNOWN_MEMBER_ID,
                (HeartbeatRequestData r) -> r.setGroupId("none").setMemberId("nobody"));
        bad(
                "the assignment of nobody",
                ApiKeys.SYNC_GROUP,
                Errors.UNKNOWN_MEMBER_ID,
                (SyncGroupRequestData r) -> r.setGroupId("none").setMemberId("nobody"));
        bad(
                "a commit with a long text",
                ApiKeys.OFFSET_COMMIT,
                Errors.OFFSET_METADATA_TOO_LARGE,
                (OffsetCommitRequestData r) ->
                        r.topics().getFirst().partitions().getFirst().setCommittedMetadata(LONG.repeat(100)));
        bad(
                "a commit for an unknown topic id",
                ApiKeys.OFFSET_COMMIT,
                Errors.UNKNOWN_TOPIC_ID,
                (OffsetCommitRequestData r) -> r.topics().getFirst().setTopicId(NOBODYS));
        bad(
                "a member's commit for a deleted topic",
                ApiKeys.OFFSET_COMMIT,
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                (OffsetCommitRequestData r) ->
                        r.setGenerationIdOrMemberEpoch(1).topics().getFirst().setTopicId(NOBODYS));
        bad(
                "the deletion of an unknown group",
                ApiKeys.DELETE_GROUPS,
                Errors.GROUP_ID_NOT_FOUND,
                (DeleteGroupsRequestData r) -> r.setGroupsNames(List.of("none")));
        bad(
                "a transactional id whose coordinator was never looked up",
                ApiKeys.INIT_PRODUCER_ID,
                Errors.NOT_COORDINATOR,
                (InitProducerIdRequestData r) -> r.setTransactionalId("t").setTransactionTimeoutMs(1));
        bad(
                "an election of an unknown partition",
                ApiKeys.ELECT_LEADERS,
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                (ElectLeadersRequestData r) ->
                        r.topicPartitions().iterator().next().setPartitions(List.of(99)));
        bad(
                "replicas at an unknown broker",
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                Errors.INVALID_REPLICA_ASSIGNMENT,
                (AlterPartitionReassignmentsRequestData r) ->
                        r.topics().getFirst().partitions().getFirst().setReplicas(List.of(77)));
        bad(
                "settings of a planet",
                ApiKeys.DESCRIBE_CONFIGS,
                Errors.INVALID_REQUEST,
                (DescribeConfigsRequestData r) -> r.resources().getFirst().setResourceType((byte) 99));
        bad(
                "an unknown change of a setting",
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                Errors.INVALID_REQUEST,
                (IncrementalAlterConfigsRequestData r) -> r.resources()
                        .iterator()
                        .next()
                        .configs()
                        .iterator()
                        .next()
                        .setConfigOperation((byte) 9));
        bad(
                "the deletion of records that are not there yet",
                ApiKeys.DELETE_RECORDS,
                Errors.OFFSET_OUT_OF_RANGE,
                (DeleteRecordsRequestData r) -> r.topics()
                        .getFirst()
                        .setName(ServedBroker.TOPIC)
                        .partitions()
                        .getFirst()
                        .setOffset(1_000));
        assertThat(cases).hasSizeGreaterThanOrEqualTo(40);
        return cases;
    }

    /** The ordinary request, changed. */
    @SuppressWarnings("unchecked")
    private <R extends ApiMessage> void bad(String name, ApiKeys api, Errors expected, Consumer<R> change) {
        cases.add(DynamicTest.dynamicTest(name, () -> {
            R request = (R) SampleRequests.of(api, api.latestVersion(false));
            change.accept(request);
            assertThat(broker.ask(api, request).toString())
                    .as("%s in", expected)
                    .containsPattern("rrorCode=" + expected.code() + "\\b");
            assertWorks();
        }));
    }

    /** Records go in and come out. */
    private void assertWorks() {
        ProduceResponseData written = (ProduceResponseData)
                broker.ask(ApiKeys.PRODUCE, SampleRequests.of(ApiKeys.PRODUCE, ApiKeys.PRODUCE.latestVersion()));
        long offset = written.responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .baseOffset();
        FetchRequestData request = (FetchRequestData) SampleRequests.of(ApiKeys.FETCH, ApiKeys.FETCH.latestVersion());
        request.topics().getFirst().partitions().getFirst().setFetchOffset(offset);
        FetchResponseData read = (FetchResponseData) broker.ask(ApiKeys.FETCH, request);
        assertThat(read.responses().getFirst().partitions().getFirst().records().sizeInBytes())
                .isEqualTo(FuzzedBroker.batch().length);
        broker.checkLogs();
    }

    private static PartitionProduceData first(ProduceRequestData request) {
        return request.topicData().iterator().next().partitionData().getFirst();
    }

    private static MemoryRecords records(byte[] bytes) {
        return MemoryRecords.readableRecords(ByteBuffer.wrap(bytes));
    }

    private static byte[] changed(int at) {
        byte[] batch = FuzzedBroker.batch();
        batch[at] ^= 3;
        return batch;
    }

    private static byte[] large() {
        BatchBuilder builder = new BatchBuilder(1 << 17);
        builder.append(1_000, null, new byte[70_000]);
        return builder.build(BatchOptions.plain(Compression.NONE));
    }
}
