package io.lograft.broker.kafka;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;

/** Ordinary requests about the topic and the groups of a {@link FuzzedBroker}. */
public final class SampleRequests {
    private static final String TOPIC = "orders";
    private static final Uuid ID = KafkaMetadataView.uuid(FuzzedBroker.TOPIC);
    private static final String GROUP = "billing";

    private SampleRequests() {}

    /** The request as a client sends it, with its size and header. */
    public static ByteBuf frame(ApiKeys api, short version) {
        return frame(api, version, of(api, version));
    }

    public static ByteBuf frame(ApiKeys api, short version, ApiMessage request) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion(version)
                .setCorrelationId(5)
                .setClientId("test");
        ObjectSerializationCache cache = new ObjectSerializationCache();
        short headerVersion = api.requestHeaderVersion(version);
        int size = header.size(cache, headerVersion) + request.size(cache, version);
        ByteBuffer frame = ByteBuffer.allocate(4 + size).putInt(size);
        ByteBufferAccessor fields = new ByteBufferAccessor(frame);
        header.write(fields, cache, headerVersion);
        request.write(fields, cache, version);
        return Unpooled.wrappedBuffer(frame.flip());
    }

    public static ApiMessage of(ApiKeys api, short version) {
        return switch (api) {
            case PRODUCE -> produce();
            case FETCH -> fetch();
            case METADATA -> new MetadataRequestData().setTopics(version == 0 ? List.of() : null);
            case LIST_OFFSETS ->
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(TOPIC)
                                .setPartitions(List.of(
                                        new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1),
                                        new ListOffsetsRequestData.ListOffsetsPartition()
                                                .setPartitionIndex(1)
                                                .setTimestamp(-2)))));
            case FIND_COORDINATOR ->
                version < 4
                        ? new FindCoordinatorRequestData().setKey(GROUP)
                        : new FindCoordinatorRequestData().setCoordinatorKeys(List.of(GROUP));
            case JOIN_GROUP -> join();
            case LEAVE_GROUP ->
                version < 3
                        ? new LeaveGroupRequestData().setGroupId(GROUP).setMemberId("m")
                        : new LeaveGroupRequestData()
                                .setGroupId(GROUP)
                                .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId("m")));
            case OFFSET_COMMIT ->
                new OffsetCommitRequestData()
                        .setGroupId("outside")
                        .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                .setName(TOPIC)
                                .setTopicId(ID)
                                .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                        .setCommittedOffset(1)
                                        .setCommittedMetadata("")))));
            case OFFSET_FETCH -> offsetFetch(version);
            case CREATE_TOPICS -> {
                CreateTopicsRequestData request = new CreateTopicsRequestData();
                request.topics()
                        .add(new CreateTopicsRequestData.CreatableTopic()
                                .setName("new-" + version)
                                .setNumPartitions(1)
                                .setReplicationFactor((short) 1));
                yield request;
            }
            case DELETE_TOPICS ->
                version < 6
                        ? new DeleteTopicsRequestData().setTopicNames(List.of("none"))
                        : new DeleteTopicsRequestData()
                                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName("none")));
            case CREATE_PARTITIONS -> {
                CreatePartitionsRequestData request = new CreatePartitionsRequestData().setValidateOnly(true);
                request.topics()
                        .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                                .setName(TOPIC)
                                .setCount(9));
                yield request;
            }
            case UNREGISTER_BROKER -> new UnregisterBrokerRequestData().setBrokerId(9);
            case ELECT_LEADERS -> {
                ElectLeadersRequestData request = new ElectLeadersRequestData();
                request.topicPartitions()
                        .add(new ElectLeadersRequestData.TopicPartitions()
                                .setTopic(TOPIC)
                                .setPartitions(List.of(0, 9)));
                yield request;
            }
            case ALTER_PARTITION_REASSIGNMENTS ->
                new AlterPartitionReassignmentsRequestData()
                        .setTopics(List.of(new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                                .setName(TOPIC)
                                .setPartitions(
                                        List.of(new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                                                .setReplicas(List.of(1))))));
            case LIST_PARTITION_REASSIGNMENTS ->
                new ListPartitionReassignmentsRequestData()
                        .setTopics(List.of(new ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics()
                                .setName(TOPIC)
                                .setPartitionIndexes(List.of(0))));
            case DESCRIBE_LOG_DIRS -> new DescribeLogDirsRequestData().setTopics(null);
            case ALTER_REPLICA_LOG_DIRS -> moveToAnotherDirectory();
            case DESCRIBE_CONFIGS ->
                new DescribeConfigsRequestData()
                        .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                                .setResourceType((byte) 2)
                                .setResourceName(TOPIC)
                                .setConfigurationKeys(null)));
            case INCREMENTAL_ALTER_CONFIGS -> {
                IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
                IncrementalAlterConfigsRequestData.AlterConfigsResource topic =
                        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                                .setResourceType((byte) 2)
                                .setResourceName(TOPIC);
                topic.configs()
                        .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                                .setName("retention.ms")
                                .setValue("5000"));
                request.resources().add(topic);
                yield request;
            }
            case DESCRIBE_GROUPS -> new DescribeGroupsRequestData().setGroups(List.of(GROUP, "none"));
            case DELETE_GROUPS -> new DeleteGroupsRequestData().setGroupsNames(List.of("none"));
            case CONSUMER_GROUP_DESCRIBE -> new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP, "none"));
            case OFFSET_DELETE -> {
                OffsetDeleteRequestData request = new OffsetDeleteRequestData().setGroupId("outside");
                request.topics()
                        .add(new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                                .setName(TOPIC)
                                .setPartitions(List.of(
                                        new OffsetDeleteRequestData.OffsetDeleteRequestPartition(),
                                        new OffsetDeleteRequestData.OffsetDeleteRequestPartition()
                                                .setPartitionIndex(-1))));
                yield request;
            }
            case OFFSET_FOR_LEADER_EPOCH -> {
                OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData();
                request.topics()
                        .add(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                                .setTopic(TOPIC)
                                .setPartitions(List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition()
                                        .setCurrentLeaderEpoch(-1)
                                        .setLeaderEpoch(0))));
                yield request;
            }
            case DESCRIBE_TOPIC_PARTITIONS ->
                new DescribeTopicPartitionsRequestData()
                        .setTopics(List.of(
                                new DescribeTopicPartitionsRequestData.TopicRequest().setName(TOPIC),
                                new DescribeTopicPartitionsRequestData.TopicRequest().setName("none")));
            case DESCRIBE_QUORUM ->
                new DescribeQuorumRequestData()
                        .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                                .setTopicName("__cluster_metadata")
                                .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData()))));
            case DELETE_RECORDS ->
                new DeleteRecordsRequestData()
                        .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                                .setName("none")
                                .setPartitions(List.of(new DeleteRecordsRequestData.DeleteRecordsPartition()))));
            case CONSUMER_GROUP_HEARTBEAT ->
                new ConsumerGroupHeartbeatRequestData()
                        .setGroupId("assigned")
                        .setMemberId("m" + version)
                        .setRebalanceTimeoutMs(10_000)
                        .setSubscribedTopicNames(List.of(TOPIC))
                        .setTopicPartitions(List.of());
            case SHARE_GROUP_HEARTBEAT ->
                new ShareGroupHeartbeatRequestData()
                        .setGroupId("queue")
                        .setMemberId("m")
                        .setSubscribedTopicNames(List.of(TOPIC));
            case SHARE_GROUP_DESCRIBE -> new ShareGroupDescribeRequestData().setGroupIds(List.of("queue", GROUP));
            case SHARE_FETCH -> {
                var topic = new ShareFetchRequestData.FetchTopic().setTopicId(ID);
                topic.partitions().add(new ShareFetchRequestData.FetchPartition());
                var request = new ShareFetchRequestData()
                        .setGroupId("queue")
                        .setMemberId("m")
                        .setMaxRecords(1);
                request.topics().add(topic);
                yield request;
            }
            case SHARE_ACKNOWLEDGE ->
                new ShareAcknowledgeRequestData()
                        .setGroupId("queue")
                        .setMemberId("m")
                        .setShareSessionEpoch(1);
            case DESCRIBE_SHARE_GROUP_OFFSETS ->
                new DescribeShareGroupOffsetsRequestData()
                        .setGroups(List.of(
                                new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                                        .setGroupId("queue")
                                        .setTopics(List.of(
                                                new DescribeShareGroupOffsetsRequestData
                                                                .DescribeShareGroupOffsetsRequestTopic()
                                                        .setTopicName(TOPIC)
                                                        .setPartitions(List.of(0, 9))))));
            case DESCRIBE_ACLS ->
                new DescribeAclsRequest.Builder(AclBindingFilter.ANY)
                        .build(version)
                        .data();
            case ALTER_CLIENT_QUOTAS ->
                new AlterClientQuotasRequest.Builder(
                                List.of(new ClientQuotaAlteration(
                                        new ClientQuotaEntity(Map.of("client-id", "other")),
                                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)))),
                                false)
                        .build(version)
                        .data();
            default -> api.messageType.newRequest();
        };
    }

    private static ApiMessage moveToAnotherDirectory() {
        AlterReplicaLogDirsRequestData.AlterReplicaLogDir directory =
                new AlterReplicaLogDirsRequestData.AlterReplicaLogDir().setPath("/b");
        directory
                .topics()
                .add(new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(0, -1)));
        AlterReplicaLogDirsRequestData request = new AlterReplicaLogDirsRequestData();
        request.dirs().add(directory);
        return request;
    }

    private static ApiMessage produce() {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(100);
        ProduceRequestData.TopicProduceData topic =
                new ProduceRequestData.TopicProduceData().setName(TOPIC).setTopicId(ID);
        for (int partition : new int[] {0, 1}) {
            topic.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(FuzzedBroker.batch()))));
        }
        request.topicData().add(topic);
        return request;
    }

    private static ApiMessage fetch() {
        return new FetchRequestData()
                .setMaxWaitMs(0)
                .setMinBytes(1)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(TOPIC)
                        .setTopicId(ID)
                        .setPartitions(List.of(
                                new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20),
                                new FetchRequestData.FetchPartition()
                                        .setPartition(1)
                                        .setPartitionMaxBytes(1 << 20)))));
    }

    /** Refused at once; one that is taken waits for others. */
    private static ApiMessage join() {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(GROUP)
                .setSessionTimeoutMs(1)
                .setProtocolType("consumer");
        request.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(new byte[] {1}));
        return request;
    }

    private static ApiMessage offsetFetch(short version) {
        return version < 8
                ? new OffsetFetchRequestData()
                        .setGroupId("outside")
                        .setTopics(List.of(new OffsetFetchRequestData.OffsetFetchRequestTopic()
                                .setName(TOPIC)
                                .setPartitionIndexes(List.of(0, 1))))
                : new OffsetFetchRequestData()
                        .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                .setGroupId("outside")
                                .setTopics(List.of(new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                        .setName(TOPIC)
                                        .setTopicId(ID)
                                        .setPartitionIndexes(List.of(0, 1))))));
    }
}
