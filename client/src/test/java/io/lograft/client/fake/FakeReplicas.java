package io.lograft.client.fake;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.BalanceServiceGrpc;
import io.lograft.proto.v1.BrokerDescription;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.DescribeBalanceRequest;
import io.lograft.proto.v1.DescribeBalanceResponse;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.DescribeClusterResponse;
import io.lograft.proto.v1.DescribeQuorumResponse;
import io.lograft.proto.v1.DescribeStorageRequest;
import io.lograft.proto.v1.DescribeStorageResponse;
import io.lograft.proto.v1.DescribeTopicsRequest;
import io.lograft.proto.v1.DescribeTopicsResponse;
import io.lograft.proto.v1.DrainBrokerRequest;
import io.lograft.proto.v1.DrainBrokerResponse;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.ListTopicsRequest;
import io.lograft.proto.v1.ListTopicsResponse;
import io.lograft.proto.v1.LogState;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.PartitionDescription;
import io.lograft.proto.v1.PartitionReassignment;
import io.lograft.proto.v1.PartitionTarget;
import io.lograft.proto.v1.ReassignPartitionsRequest;
import io.lograft.proto.v1.ReassignPartitionsResponse;
import io.lograft.proto.v1.ReassignmentResult;
import io.lograft.proto.v1.RebalanceClusterRequest;
import io.lograft.proto.v1.RebalanceClusterResponse;
import io.lograft.proto.v1.RemoteStorageServiceGrpc;
import io.lograft.proto.v1.ReplicaState;
import io.lograft.proto.v1.RetireBrokerRequest;
import io.lograft.proto.v1.RetireBrokerResponse;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.proto.v1.TopicSummary;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the brokers of a {@link FakeCluster} answer about replicas and their moves. A new replica has half of the leader's
 * log at the first look, and all of it, which ends the move, at the second, unless moves are held. Guarded by its own lock.
 */
public final class FakeReplicas {
    public static final long LOG_BYTES = 1_000;
    private static final long LOG_END = 50;

    private final Map<Integer, BrokerDescription.Builder> brokers = new TreeMap<>();
    private final Map<TopicPartition, PartitionDescription.Builder> partitions = new TreeMap<>();
    private final Set<TopicPartition> looked = new LinkedHashSet<>();
    private final List<ReassignPartitionsRequest> requests = new ArrayList<>();
    private final List<RetireBrokerRequest> retirements = new ArrayList<>();
    private boolean isHeld;
    private int failAfter = Integer.MAX_VALUE;

    /** The brokers of this cluster, of which the first three vote; one serves for all. */
    public synchronized FakeCluster cluster(int brokerCount) {
        for (int id = 1; id <= brokerCount; id++) {
            brokers.put(
                    id,
                    BrokerDescription.newBuilder()
                            .setEndpoint(BrokerEndpoint.newBuilder()
                                    .setBrokerId(id)
                                    .setHost("host-" + id)
                                    .setPort(7400))
                            .setIsVoter(id <= 3));
        }
        return new FakeCluster(
                1,
                broker -> List.<BindableService>of(
                        new MetadataApi(),
                        new FakeDiagnosticsService(1, this::description, DescribeQuorumResponse::getDefaultInstance),
                        new AdminApi(),
                        new BalanceApi(),
                        new StorageApi()));
    }

    /** A partition whose replicas are all in sync, led by the first. */
    public synchronized void partition(String topic, int number, Integer... replicas) {
        partitions.put(
                new TopicPartition(topic, number),
                PartitionDescription.newBuilder()
                        .setPartition(number)
                        .setLeader(replicas[0])
                        .addAllReplicas(List.of(replicas))
                        .addAllIsr(List.of(replicas)));
    }

    /** Takes a broker out of the cluster; partitions that have no other replica have no leader then. */
    public synchronized void fence(int id) {
        brokers.get(id).setFenced(true);
        for (PartitionDescription.Builder partition : partitions.values()) {
            List<Integer> live = partition.getIsrList().stream()
                    .filter(broker -> broker != id)
                    .toList();
            partition.setLeader(live.isEmpty() ? -1 : live.get(0));
            if (!live.isEmpty()) {
                partition.clearIsr().addAllIsr(live);
            }
        }
    }

    /** From now on new replicas get no further. */
    public synchronized void hold() {
        isHeld = true;
    }

    public synchronized void release() {
        isHeld = false;
    }

    public synchronized List<RetireBrokerRequest> retirements() {
        return List.copyOf(retirements);
    }

    /** From the request behind so many on, reassignments fail as a whole. */
    public synchronized void failAfter(int requestCount) {
        failAfter = requestCount;
    }

    public synchronized List<ReassignPartitionsRequest> requests() {
        return List.copyOf(requests);
    }

    public synchronized List<Integer> replicas(String topic, int number) {
        return List.copyOf(partitions.get(new TopicPartition(topic, number)).getReplicasList());
    }

    private Failure refusal(PartitionTarget target) {
        PartitionDescription.Builder partition = partitions.get(partition(target));
        if (partition == null) {
            return FakeBroker.failure(ErrorCode.UNKNOWN_PARTITION, "no " + partition(target));
        }
        if (target.getReplicasCount() == 0 && !partition.hasReassignment()) {
            return FakeBroker.failure(ErrorCode.NO_REASSIGNMENT, partition(target) + " stays");
        }
        for (int id : target.getReplicasList()) {
            if (!brokers.containsKey(id)) {
                return FakeBroker.failure(ErrorCode.UNKNOWN_BROKER, "no broker " + id);
            }
            boolean isFree = !brokers.get(id).getFenced() && !brokers.get(id).getDraining();
            if (!isFree && !partition.getReplicasList().contains(id)) {
                return FakeBroker.failure(ErrorCode.INELIGIBLE_REPLICA, "broker " + id + " is out");
            }
        }
        return null;
    }

    private void begin(PartitionTarget target, long throttle) {
        PartitionDescription.Builder partition = partitions.get(partition(target));
        List<Integer> former = partition.hasReassignment()
                ? partition.getReassignment().getFormerReplicasList()
                : partition.getReplicasList();
        Set<Integer> both = new LinkedHashSet<>(former);
        both.addAll(target.getReplicasList());
        partition.clearReassignment().clearReplicas().addAllReplicas(both);
        looked.remove(partition(target));
        if (target.getReplicasCount() > 0 && !target.getReplicasList().equals(former)) {
            partition.setReassignment(PartitionReassignment.newBuilder()
                    .addAllFormerReplicas(former)
                    .addAllTargetReplicas(target.getReplicasList())
                    .setThrottleBytesPerSecond(throttle));
        }
    }

    private static TopicPartition partition(PartitionTarget target) {
        return new TopicPartition(target.getTopic(), target.getPartition());
    }

    private PartitionDescription described(TopicPartition name, PartitionDescription.Builder partition) {
        PartitionDescription.Builder described = partition.clone();
        if (partition.getLeader() >= 0) {
            described.setLogState(LogState.newBuilder()
                    .setHighWatermark(LOG_END)
                    .setLogEndOffset(LOG_END)
                    .setSizeBytes(LOG_BYTES));
        }
        partition.getReplicasList().forEach(broker -> {
            boolean isThere = partition.getIsrList().contains(broker);
            described.addReplicaStates(ReplicaState.newBuilder()
                    .setBrokerId(broker)
                    .setLogEndOffset(isThere ? LOG_END : LOG_END / 2)
                    .setSizeBytes(isThere ? LOG_BYTES : LOG_BYTES / 2));
        });
        if (partition.hasReassignment() && !isHeld && !looked.add(name)) {
            List<Integer> target = partition.getReassignment().getTargetReplicasList();
            partition
                    .clearReassignment()
                    .clearReplicas()
                    .addAllReplicas(target)
                    .clearIsr()
                    .addAllIsr(target)
                    .setLeader(target.get(0));
        }
        return described.build();
    }

    private TopicDescription topic(String name, boolean isWithReplicas) {
        TopicDescription.Builder topic = TopicDescription.newBuilder()
                .setName(name)
                .setTopicId(WireBytes.topicId(new io.lograft.model.TopicId(1, 2)));
        partitions.forEach((partition, description) -> {
            if (partition.topic().equals(name)) {
                topic.addPartitions(isWithReplicas ? described(partition, description) : description.build());
            }
        });
        return topic.getPartitionsCount() > 0
                ? topic.build()
                : topic.setFailure(FakeBroker.failure(ErrorCode.UNKNOWN_TOPIC, "no topic '" + name + "'"))
                        .build();
    }

    private DescribeClusterResponse description() {
        DescribeClusterResponse.Builder answer =
                DescribeClusterResponse.newBuilder().setControllerId(1);
        synchronized (this) {
            brokers.forEach((id, broker) ->
                    answer.addBrokers(broker.clone().setReplicaCount((int) partitions.values().stream()
                            .filter(partition -> partition.getReplicasList().contains(id))
                            .count())));
        }
        return answer.build();
    }

    private final class MetadataApi extends MetadataServiceGrpc.MetadataServiceImplBase {
        @Override
        public void describeCluster(DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> out) {
            out.onNext(description());
            out.onCompleted();
        }

        @Override
        public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> out) {
            ListTopicsResponse.Builder answer = ListTopicsResponse.newBuilder();
            synchronized (FakeReplicas.this) {
                partitions.keySet().stream()
                        .map(TopicPartition::topic)
                        .distinct()
                        .forEach(name -> answer.addTopics(TopicSummary.newBuilder()
                                .setName(name)
                                .setTopicId(WireBytes.topicId(new io.lograft.model.TopicId(1, 2)))));
            }
            out.onNext(answer.build());
            out.onCompleted();
        }

        @Override
        public void describeTopics(DescribeTopicsRequest request, StreamObserver<DescribeTopicsResponse> out) {
            DescribeTopicsResponse.Builder answer = DescribeTopicsResponse.newBuilder();
            synchronized (FakeReplicas.this) {
                Collection<String> names = new TreeSet<>(request.getNamesList());
                if (names.isEmpty()) {
                    partitions.keySet().forEach(partition -> names.add(partition.topic()));
                }
                names.forEach(name -> answer.addTopics(topic(name, request.getIncludeReplicaStates())));
            }
            out.onNext(answer.build());
            out.onCompleted();
        }
    }

    private static final class StorageApi extends RemoteStorageServiceGrpc.RemoteStorageServiceImplBase {
        @Override
        public void describeStorage(DescribeStorageRequest request, StreamObserver<DescribeStorageResponse> out) {
            out.onNext(DescribeStorageResponse.getDefaultInstance());
            out.onCompleted();
        }
    }

    private final class AdminApi extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void reassignPartitions(
                ReassignPartitionsRequest request, StreamObserver<ReassignPartitionsResponse> out) {
            ReassignPartitionsResponse.Builder answer = ReassignPartitionsResponse.newBuilder();
            synchronized (FakeReplicas.this) {
                if (requests.size() == failAfter) {
                    out.onError(GrpcErrors.exception(ErrorCode.INVALID_REQUEST, "that is enough"));
                    return;
                }
                requests.add(request);
                for (PartitionTarget target : request.getTargetsList()) {
                    Failure failure = refusal(target);
                    if (failure == null && !request.getValidateOnly()) {
                        begin(target, request.getThrottleBytesPerSecond());
                    }
                    ReassignmentResult.Builder result = answer.addResultsBuilder();
                    if (failure != null) {
                        result.setFailure(failure);
                    }
                }
            }
            out.onNext(answer.build());
            out.onCompleted();
        }

        @Override
        public void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> out) {
            synchronized (FakeReplicas.this) {
                brokers.get(request.getBrokerId()).setDraining(true);
            }
            out.onNext(DrainBrokerResponse.getDefaultInstance());
            out.onCompleted();
        }
    }

    /** Moves each replica of a retiring broker to the first live broker that lacks one. */
    private final class BalanceApi extends BalanceServiceGrpc.BalanceServiceImplBase {
        @Override
        public void retireBroker(RetireBrokerRequest request, StreamObserver<RetireBrokerResponse> out) {
            synchronized (FakeReplicas.this) {
                retirements.add(request);
                partitions.forEach((name, partition) -> {
                    if (!partition.hasReassignment()
                            && partition.getReplicasList().contains(request.getBrokerId())) {
                        begin(targetWithout(request.getBrokerId(), name), request.getThrottleBytesPerSecond());
                    }
                });
            }
            out.onNext(RetireBrokerResponse.getDefaultInstance());
            out.onCompleted();
        }

        private PartitionTarget targetWithout(int retiring, TopicPartition name) {
            List<Integer> replicas = new ArrayList<>(partitions.get(name).getReplicasList());
            int successor = brokers.keySet().stream()
                    .filter(id -> !brokers.get(id).getFenced() && !replicas.contains(id))
                    .findFirst()
                    .orElseThrow();
            replicas.set(replicas.indexOf(retiring), successor);
            return PartitionTarget.newBuilder()
                    .setTopic(name.topic())
                    .setPartition(name.partition())
                    .addAllReplicas(replicas)
                    .build();
        }

        @Override
        public void rebalanceCluster(RebalanceClusterRequest request, StreamObserver<RebalanceClusterResponse> out) {
            out.onNext(RebalanceClusterResponse.getDefaultInstance());
            out.onCompleted();
        }

        @Override
        public void describeBalance(DescribeBalanceRequest request, StreamObserver<DescribeBalanceResponse> out) {
            DescribeBalanceResponse.Builder answer = DescribeBalanceResponse.newBuilder();
            retirements()
                    .forEach(order -> answer.addBrokersBuilder()
                            .setBrokerId(order.getBrokerId())
                            .setIsRetiring(true));
            out.onNext(answer.build());
            out.onCompleted();
        }
    }

    /** Partitions with all that a cluster tells of them, by name. */
    public synchronized Map<TopicPartition, List<Integer>> all() {
        Map<TopicPartition, List<Integer>> all = new LinkedHashMap<>();
        partitions.forEach((name, partition) -> all.put(name, List.copyOf(partition.getReplicasList())));
        return all;
    }
}
