package io.lograft.broker.app.services;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OffsetQuery;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Confirms that this broker still leads a partition. It normally asks the controller, but if there is none, or it does
 * not confirm soon, it polls the partition's other replicas for their leader epoch. That is enough, because a new
 * leader would be one of these replicas, and would know its higher epoch before it commits anything. Thread-safe.
 */
@SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself.
final class ReplicaPollingLeadershipBarrier implements FreshMetadataBarrier {
    /** How long only the controller is asked. It may have lost its majority without this broker knowing yet. */
    static final long CONTROLLER_WAIT_MS = 1_000;

    private final Supplier<CompletableFuture<?>> controller;
    private final ClusterState state;
    private final PeerEpochLookup peerEpochs;
    private final EventLoop loop;

    /** The result of {@link #whenOverdue} for each open call to the controller, by the identity of its future. */
    private final Map<CompletableFuture<?>, CompletableFuture<Void>> overdueByCall = new ConcurrentHashMap<>();

    /** Fetches the leader epoch that a broker knows for a partition, or -1. */
    interface PeerEpochLookup {
        CompletableFuture<Integer> epochAt(BrokerId broker, PartitionId partition);
    }

    /** Creates the barrier. {@code controller} returns the same future to all callers that share a call. */
    ReplicaPollingLeadershipBarrier(
            Supplier<CompletableFuture<?>> controller, ClusterState state, PeerEpochLookup peerEpochs, EventLoop loop) {
        this.controller = controller;
        this.state = state;
        this.peerEpochs = peerEpochs;
        this.loop = loop;
    }

    /** Returns a lookup that sends ListOffsets, which a follower rejects with a hint that contains the epoch. */
    static PeerEpochLookup over(PeerCalls peers) {
        return (broker, partition) -> {
            OffsetQuery.Builder query = OffsetQuery.newBuilder()
                    .setTopicId(WireBytes.topicId(partition.topic()))
                    .setPartition(partition.partition())
                    .setCurrentLeaderEpoch(-1)
                    .setEarliest(true);
            return peers.callAsBroker(
                            new LeaderLookupResult.Found(broker),
                            MetadataServiceGrpc.getListOffsetsMethod(),
                            ListOffsetsRequest.newBuilder().addQueries(query).build(),
                            PeerCalls.DEFAULT_TIMEOUT_MS)
                    .thenApply(response -> response.getAnswers(0).getLeaderHint())
                    .thenApply(hint -> hint.hasLeader() ? hint.getLeaderEpoch() : -1);
        };
    }

    @Override
    public CompletableFuture<Void> pass() {
        return controller.get().thenAccept(index -> {});
    }

    @Override
    public CompletableFuture<Void> pass(PartitionId id) {
        CompletableFuture<?> call = controller.get();
        CompletableFuture<Void> byController = call.thenAccept(index -> {});
        // A late poll is a task of its own, so that the loop sends its heartbeats between many of them.
        CompletableFuture<Boolean> byReplicas = state.controller().isPresent() && !call.isCompletedExceptionally()
                ? whenOverdue(call).thenComposeAsync(overdue -> pollReplicas(id), loop)
                : pollReplicas(id);
        // The controller's failure counts only if the replicas do not confirm either.
        CompletableFuture<Void> passed = byReplicas.thenCompose(
                isConfirmed -> isConfirmed ? CompletableFuture.<Void>completedFuture(null) : byController);
        // A controller may appear while a replica is silent, so the first confirmation counts.
        byController.thenRun(() -> passed.complete(null));
        return passed;
    }

    /**
     * Completes if the call fails, or is still open after {@link #CONTROLLER_WAIT_MS}. Thousands of partitions may wait
     * for one call, so they share its timer.
     */
    private CompletableFuture<Void> whenOverdue(CompletableFuture<?> call) {
        CompletableFuture<Void> overdue = new CompletableFuture<>();
        CompletableFuture<Void> shared = overdueByCall.putIfAbsent(call, overdue);
        if (shared != null) {
            return shared;
        }
        EventLoop.Timer timer = loop.schedule(CONTROLLER_WAIT_MS, () -> overdue.complete(null));
        call.whenComplete((index, failure) -> {
            timer.cancel();
            overdueByCall.remove(call);
            if (failure != null) {
                overdue.complete(null);
            }
        });
        return overdue;
    }

    /** Completes with true if all replicas that could succeed this leader know no other epoch than its own. */
    private CompletableFuture<Boolean> pollReplicas(PartitionId id) {
        ClusterImage image = state.image();
        PartitionImage led = image.partition(id)
                .filter(partition -> partition.isLedBy(state.self()))
                .orElse(null);
        if (led == null) {
            return CompletableFuture.completedFuture(false);
        }
        List<CompletableFuture<Integer>> epochs = led.replicaIds().stream()
                .filter(broker -> !broker.equals(state.self()) && mayBecomeLeader(image, led, broker))
                .map(broker -> peerEpochs.epochAt(broker, id).exceptionally(silent -> -1))
                .toList();
        return Futures.all(epochs).thenApply(all -> all.stream().allMatch(epoch -> epoch == led.leaderEpoch()));
    }

    /**
     * Returns true if the replica could have become leader. Any other could join the ISR only by a proposal of this
     * leader, which considers it fenced.
     */
    private static boolean mayBecomeLeader(ClusterImage image, PartitionImage partition, BrokerId broker) {
        return partition.countsInElections(broker)
                || image.broker(broker).filter(BrokerImage::isLive).isPresent();
    }
}
