package io.lograft.client.fake;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AddPartitionsRequest;
import io.lograft.proto.v1.AddPartitionsResponse;
import io.lograft.proto.v1.AddVoterRequest;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.AlterTopicRequest;
import io.lograft.proto.v1.AlterTopicResponse;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.BrokerFencing;
import io.lograft.proto.v1.ChangeQuorumResponse;
import io.lograft.proto.v1.CreateTopicsRequest;
import io.lograft.proto.v1.CreateTopicsResponse;
import io.lograft.proto.v1.DeleteRecordsRequest;
import io.lograft.proto.v1.DeleteRecordsResponse;
import io.lograft.proto.v1.DeleteTopicsRequest;
import io.lograft.proto.v1.DeleteTopicsResponse;
import io.lograft.proto.v1.DescribeFencingRequest;
import io.lograft.proto.v1.DescribeFencingResponse;
import io.lograft.proto.v1.DescribeQuorumRequest;
import io.lograft.proto.v1.DescribeQuorumResponse;
import io.lograft.proto.v1.DrainBrokerRequest;
import io.lograft.proto.v1.DrainBrokerResponse;
import io.lograft.proto.v1.ElectLeadersRequest;
import io.lograft.proto.v1.ElectLeadersResponse;
import io.lograft.proto.v1.ElectionResult;
import io.lograft.proto.v1.ElectionType;
import io.lograft.proto.v1.ForgetBrokerRequest;
import io.lograft.proto.v1.ForgetBrokerResponse;
import io.lograft.proto.v1.RecordDeletion;
import io.lograft.proto.v1.RecordDeletionResult;
import io.lograft.proto.v1.RemoveVoterRequest;
import io.lograft.proto.v1.TopicResult;
import io.lograft.proto.v1.TransferMetadataLeadershipRequest;
import io.lograft.proto.v1.UndrainBrokerRequest;
import io.lograft.proto.v1.UndrainBrokerResponse;
import io.lograft.proto.v1.VoterState;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What changes a {@link FakeCluster}: topics, leaders, brokers and voters. */
final class FakeAdminService extends AdminServiceGrpc.AdminServiceImplBase {
    /** A real broker names these settings for every topic that it has created. */
    private static final Map<String, String> DURABILITY = Map.of("flush.mode", "quorum", "min.insync.replicas", "2");

    private final FakeCluster cluster;

    FakeAdminService(FakeCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void createTopics(CreateTopicsRequest request, StreamObserver<CreateTopicsResponse> out) {
        CreateTopicsResponse.Builder answer = CreateTopicsResponse.newBuilder();
        request.getTopicsList().forEach(topic -> {
            TopicResult.Builder result = TopicResult.newBuilder().setName(topic.getName());
            synchronized (cluster) {
                if (cluster.topics.containsKey(topic.getName())) {
                    result.setFailure(FakeBroker.failure(ErrorCode.TOPIC_ALREADY_EXISTS, "it exists"));
                } else {
                    cluster.createTopic(topic.getName(), Math.max(1, topic.getPartitionCount()));
                    Map<String, String> configs = new HashMap<>(DURABILITY);
                    configs.putAll(topic.getConfigsMap());
                    cluster.topics.get(topic.getName()).configs = configs;
                    result.setTopicId(WireBytes.topicId(cluster.topics.get(topic.getName()).id))
                            .setPartitionCount(Math.max(1, topic.getPartitionCount()))
                            .setReplicationFactor(1);
                    forget(result);
                }
            }
            answer.addResults(result);
        });
        out.onNext(answer.build());
        out.onCompleted();
    }

    private void forget(TopicResult.Builder result) {
        if (cluster.unansweredChanges.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            result.clear().setFailure(FakeBroker.failure(ErrorCode.OUTCOME_UNKNOWN, "the controller was deposed"));
        }
    }

    @Override
    public void deleteTopics(DeleteTopicsRequest request, StreamObserver<DeleteTopicsResponse> out) {
        DeleteTopicsResponse.Builder answer = DeleteTopicsResponse.newBuilder();
        request.getNamesList().forEach(name -> {
            TopicResult.Builder result = TopicResult.newBuilder().setName(name);
            synchronized (cluster) {
                ByteString id = request.getTopicIdsMap().get(name);
                if (cluster.topics.containsKey(name)
                        && (id == null || WireBytes.topicId(id).equals(cluster.topics.get(name).id))) {
                    cluster.deleteTopic(name);
                    cluster.afterDeletion.run();
                    forget(result);
                } else {
                    result.setFailure(FakeBroker.failure(ErrorCode.UNKNOWN_TOPIC, "no topic '" + name + "'"));
                }
            }
            answer.addResults(result);
        });
        out.onNext(answer.build());
        out.onCompleted();
    }

    /** Partition 0 is where it belongs; the others are moved, but one that nobody can lead. */
    @Override
    public void electLeaders(ElectLeadersRequest request, StreamObserver<ElectLeadersResponse> out) {
        ElectLeadersResponse.Builder answer = ElectLeadersResponse.newBuilder();
        boolean isUnclean = request.getType() == ElectionType.ELECTION_TYPE_UNCLEAN;
        List<Integer> partitions = request.getPartitionsCount() > 0 ? request.getPartitionsList() : List.of(0, 1);
        for (int partition : partitions) {
            ElectionResult.Builder result = ElectionResult.newBuilder()
                    .setPartition(partition)
                    .setLeader(partition == 2 ? -1 : 3)
                    .setLeaderEpoch(isUnclean ? 8 : 7);
            if (partition == 0) {
                result.setFailure(FakeBroker.failure(ErrorCode.ELECTION_NOT_NEEDED, "it leads"));
            } else if (partition == 2) {
                result.setFailure(FakeBroker.failure(ErrorCode.NO_ELIGIBLE_LEADER, "nobody lives"));
            } else {
                result.setIsClean(!isUnclean || partition == 3);
            }
            answer.addResults(result);
        }
        out.onNext(answer.build());
        out.onCompleted();
    }

    /** Broker 2 is drained in two steps, broker 3 cannot be drained. */
    @Override
    public void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> out) {
        if (request.getBrokerId() == 3) {
            out.onError(GrpcErrors.exception(ErrorCode.UNSAFE_CHANGE, "orders-0 has no other copy"));
            return;
        }
        int left = cluster.drainCalls.getAndIncrement() == 0 ? 4 : 0;
        out.onNext(DrainBrokerResponse.newBuilder()
                .setBrokerEpoch(9)
                .setPartitionsChanged(3)
                .setLeadershipsLeft(left)
                .setInSyncLeft(left)
                .build());
        out.onCompleted();
    }

    @Override
    public void describeFencing(DescribeFencingRequest request, StreamObserver<DescribeFencingResponse> out) {
        out.onNext(DescribeFencingResponse.newBuilder()
                .addBrokers(BrokerFencing.newBuilder()
                        .setEndpoint(BrokerEndpoint.newBuilder()
                                .setBrokerId(1)
                                .setHost("host-1")
                                .setPort(7400))
                        .setSinceMs(-1))
                .addBrokers(BrokerFencing.newBuilder()
                        .setEndpoint(BrokerEndpoint.newBuilder()
                                .setBrokerId(2)
                                .setHost("host-2")
                                .setPort(7400))
                        .setFenced(true)
                        .setReason("it fell silent")
                        .setSinceMs(1_000))
                .build());
        out.onCompleted();
    }

    @Override
    public void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumResponse> out) {
        out.onNext(quorum());
        out.onCompleted();
    }

    DescribeQuorumResponse quorum() {
        return DescribeQuorumResponse.newBuilder()
                .setLeaderId(1)
                .setTerm(7)
                .addVoters(VoterState.newBuilder()
                        .setBrokerId(1)
                        .setAddress("127.0.0.1:7401")
                        .setDirectoryId("0123456789ab"))
                .addVoters(VoterState.newBuilder()
                        .setBrokerId(2)
                        .setAddress("127.0.0.1:7411")
                        .setMatchIndex(3)
                        .setLag(97)
                        .setSilentMs(5)
                        .setStalled(cluster.hasStalledVoter))
                .build();
    }

    @Override
    public void addVoter(AddVoterRequest request, StreamObserver<ChangeQuorumResponse> out) {
        if (request.getBrokerId() == 1) {
            out.onError(GrpcErrors.exception(ErrorCode.ALREADY_A_VOTER, "broker 1 is a voter already"));
            return;
        }
        changed(request.getBrokerId(), out);
    }

    @Override
    public void removeVoter(RemoveVoterRequest request, StreamObserver<ChangeQuorumResponse> out) {
        changed(request.getBrokerId(), out);
    }

    @Override
    public void transferMetadataLeadership(
            TransferMetadataLeadershipRequest request, StreamObserver<ChangeQuorumResponse> out) {
        changed(request.hasBrokerId() ? request.getBrokerId() : 3, out);
    }

    private static void changed(int leader, StreamObserver<ChangeQuorumResponse> out) {
        out.onNext(ChangeQuorumResponse.newBuilder()
                .setLeaderId(leader)
                .addVoters("1@a:7401/7400")
                .addVoters("2@b:7401/7400")
                .addVoters("3@c:7401/7400")
                .build());
        out.onCompleted();
    }

    @Override
    public void alterTopic(AlterTopicRequest request, StreamObserver<AlterTopicResponse> out) {
        synchronized (cluster) {
            FakeCluster.FakeTopic topic = cluster.topics.get(request.getTopic());
            if (topic != null && !request.getValidateOnly()) {
                Map<String, String> configs = new HashMap<>(topic.configs);
                configs.putAll(request.getSetMap());
                request.getRemoveList().forEach(configs::remove);
                topic.configs = configs;
            }
        }
        out.onNext(AlterTopicResponse.newBuilder()
                .setResult(result(request.getTopic()))
                .build());
        out.onCompleted();
    }

    @Override
    public void addPartitions(AddPartitionsRequest request, StreamObserver<AddPartitionsResponse> out) {
        TopicResult result;
        synchronized (cluster) {
            result = result(request.getTopic());
            if (!result.hasFailure() && request.getPartitionCount() < result.getPartitionCount()) {
                result = TopicResult.newBuilder()
                        .setName(request.getTopic())
                        .setFailure(FakeBroker.failure(ErrorCode.INVALID_PARTITION_COUNT, "it has more already"))
                        .build();
            } else if (!result.hasFailure()) {
                cluster.addPartitions(request.getTopic(), request.getPartitionCount());
                result = result(request.getTopic());
            }
        }
        out.onNext(AddPartitionsResponse.newBuilder().setResult(result).build());
        out.onCompleted();
    }

    @Override
    public void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> out) {
        DeleteRecordsResponse.Builder answer = DeleteRecordsResponse.newBuilder();
        synchronized (cluster) {
            request.getDeletionsList().forEach(deletion -> answer.addResults(delete(deletion)));
        }
        out.onNext(answer.build());
        out.onCompleted();
    }

    private RecordDeletionResult.Builder delete(RecordDeletion deletion) {
        RecordDeletionResult.Builder result =
                RecordDeletionResult.newBuilder().setTopic(deletion.getTopic()).setPartition(deletion.getPartition());
        TopicResult topic = result(deletion.getTopic());
        if (topic.hasFailure()) {
            return result.setFailure(topic.getFailure());
        }
        FakePartition partition =
                cluster.topics.get(deletion.getTopic()).partitions.get(deletion.getPartition());
        long offset = deletion.getBeforeOffset() == -1 ? partition.logEnd : deletion.getBeforeOffset();
        if (offset < 0 || offset > partition.logEnd) {
            return result.setFailure(
                    FakeBroker.failure(ErrorCode.OFFSET_OUT_OF_RANGE, "the log ends at " + partition.logEnd));
        }
        partition.logStart = Math.max(partition.logStart, offset);
        return result.setLogStartOffset(partition.logStart);
    }

    @Override
    public void undrainBroker(UndrainBrokerRequest request, StreamObserver<UndrainBrokerResponse> client) {
        client.onNext(UndrainBrokerResponse.getDefaultInstance());
        client.onCompleted();
    }

    @Override
    public void forgetBroker(ForgetBrokerRequest request, StreamObserver<ForgetBrokerResponse> out) {
        out.onNext(ForgetBrokerResponse.getDefaultInstance());
        out.onCompleted();
    }

    private TopicResult result(String name) {
        synchronized (cluster) {
            FakeCluster.FakeTopic topic = cluster.topics.get(name);
            return topic == null
                    ? TopicResult.newBuilder()
                            .setName(name)
                            .setFailure(FakeBroker.failure(ErrorCode.UNKNOWN_TOPIC, "no topic '" + name + "'"))
                            .build()
                    : TopicResult.newBuilder()
                            .setName(name)
                            .setTopicId(WireBytes.topicId(topic.id))
                            .setPartitionCount(topic.partitions.size())
                            .setReplicationFactor(1)
                            .build();
        }
    }
}
