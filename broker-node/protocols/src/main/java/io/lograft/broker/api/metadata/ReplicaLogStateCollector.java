package io.lograft.broker.api.metadata;

import io.lograft.broker.transport.PeerCalls;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.DescribeTopicsRequest;
import io.lograft.proto.v1.DescribeTopicsResponse;
import io.lograft.proto.v1.LogState;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.PartitionDescription;
import io.lograft.proto.v1.ReplicaState;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Adds log offsets to topic descriptions: the high watermarks from the leaders, and each replica's progress from its
 * broker. Reads local state from memory, and sends one request to each other broker. Omits the state of a broker that
 * does not respond in time. Thread-safe.
 */
public final class ReplicaLogStateCollector {

    private final BrokerId self;
    private final LocalPartitionOffsetLookup local;
    private final PeerCalls peers;

    public ReplicaLogStateCollector(BrokerId self, LocalPartitionOffsetLookup local, PeerCalls peers) {
        this.self = self;
        this.local = local;
        this.peers = peers;
    }

    /** The states reported by other brokers, by partition. They may arrive concurrently. */
    private record PeerStates(
            Map<PartitionId, LogState> logs, Map<PartitionId, SortedMap<Integer, ReplicaState>> replicas) {
        PeerStates() {
            this(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        }

        void collect(TopicDescription topic) {
            if (topic.hasFailure()) {
                return;
            }
            TopicId topicId = WireBytes.topicId(topic.getTopicId());
            for (PartitionDescription partition : topic.getPartitionsList()) {
                PartitionId id = new PartitionId(topicId, partition.getPartition());
                if (partition.hasLogState()) {
                    logs.put(id, partition.getLogState());
                }
                partition.getReplicaStatesList().forEach(state -> add(id, state));
            }
        }

        void add(PartitionId id, ReplicaState state) {
            replicas.computeIfAbsent(id, none -> new ConcurrentSkipListMap<>()).put(state.getBrokerId(), state);
        }
    }

    /**
     * Returns the descriptions with the log states of the partitions that this broker leads.
     *
     * @param needsReplicas whether to add the states of local replicas too
     */
    List<TopicDescription> withLocal(List<TopicDescription> topics, boolean needsReplicas) {
        return filled(topics, needsReplicas, new PeerStates());
    }

    /**
     * Returns the descriptions with the log states from all leaders that respond.
     *
     * @param needsReplicas whether to add the replica states from all brokers that respond too
     */
    CompletableFuture<List<TopicDescription>> withAll(List<TopicDescription> topics, boolean needsReplicas) {
        PeerStates peerStates = new PeerStates();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        namesByBroker(topics, needsReplicas).forEach((broker, names) -> {
            if (!broker.equals(self)) {
                calls.add(queryBroker(broker, names, needsReplicas, peerStates));
            }
        });
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                .thenApply(done -> filled(topics, needsReplicas, peerStates));
    }

    private static SortedMap<BrokerId, List<String>> namesByBroker(
            List<TopicDescription> topics, boolean needsReplicas) {
        SortedMap<BrokerId, List<String>> names = new TreeMap<>();
        for (TopicDescription topic : topics) {
            topic.getPartitionsList().stream()
                    .flatMap(partition ->
                            needsReplicas ? partition.getReplicasList().stream() : Stream.of(partition.getLeader()))
                    .filter(broker -> broker >= 0)
                    .distinct()
                    .forEach(broker -> names.computeIfAbsent(new BrokerId(broker), id -> new ArrayList<>())
                            .add(topic.getName()));
        }
        return names;
    }

    private CompletableFuture<Void> queryBroker(
            BrokerId broker, List<String> names, boolean needsReplicas, PeerStates peerStates) {

        DescribeTopicsRequest request = DescribeTopicsRequest.newBuilder()
                .addAllNames(names)
                .setIncludeLogState(true)
                .setOwnLogStateOnly(true)
                .setIncludeReplicaStates(needsReplicas)
                .build();
        return peers.call(broker, MetadataServiceGrpc.getDescribeTopicsMethod(), request)
                .exceptionally(silent -> DescribeTopicsResponse.getDefaultInstance())
                .thenAccept(response -> response.getTopicsList().forEach(peerStates::collect));
    }

    private List<TopicDescription> filled(List<TopicDescription> topics, boolean needsReplicas, PeerStates peerStates) {
        List<TopicDescription> filled = new ArrayList<>(topics.size());
        for (TopicDescription topic : topics) {
            if (topic.hasFailure()) {
                filled.add(topic);
                continue;
            }
            TopicId topicId = WireBytes.topicId(topic.getTopicId());
            TopicDescription.Builder description = topic.toBuilder();
            for (PartitionDescription.Builder partition : description.getPartitionsBuilderList()) {
                PartitionId id = new PartitionId(topicId, partition.getPartition());
                local.logState(id)
                        .or(() -> Optional.ofNullable(peerStates.logs().get(id)))
                        .ifPresent(partition::setLogState);
                if (needsReplicas) {
                    local.replicaState(id)
                            .map(state ->
                                    state.toBuilder().setBrokerId(self.value()).build())
                            .ifPresent(state -> peerStates.add(id, state));
                    partition.addAllReplicaStates(peerStates
                            .replicas()
                            .getOrDefault(id, Collections.emptySortedMap())
                            .values());
                }
            }
            filled.add(description.build());
        }
        return filled;
    }
}
