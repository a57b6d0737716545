package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.host.repair.RepairSource;
import io.lograft.broker.host.repair.RepairSources;
import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ReplicationServiceGrpc;
import io.lograft.proto.v1.VerifyReplicaRequest;
import io.lograft.proto.v1.VerifyReplicaResponse;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Lists the other copies of a partition, and reads batches from them for a repair. Thread-safe. */
final class RepairSourceClient {
    private static final long RESPONSE_TIMEOUT_MS = 10_000;

    private final LogDirectoryControllerLink controller;
    private final PeerCalls peers;

    RepairSourceClient(LogDirectoryControllerLink controller, PeerCalls peers) {
        this.controller = controller;
        this.peers = peers;
    }

    /** Returns a replica's sources according to the newest metadata, or empty if its partition is deleted. */
    Optional<RepairSources> sourcesOf(ReplicaRuntime replica) {
        ClusterImage image = controller.image();
        return image.hostedPartition(replica.id()).map(partition -> {
            Map<Boolean, List<BrokerId>> byLiveness = partition.replicaIds().stream()
                    .filter(peer -> !peer.equals(replica.broker()))
                    .collect(Collectors.partitioningBy(peer ->
                            image.broker(peer).filter(BrokerImage::isLive).isPresent()));
            List<BrokerId> inSync = byLiveness.get(true).stream()
                    .filter(partition.isr()::contains)
                    .toList();
            int minimum = image.hostedTopic(replica.id().topic()).orElseThrow().effectiveMinIsr(partition);
            return new RepairSources(
                    replicasOn(byLiveness.get(true)),
                    replicasOn(byLiveness.get(false)),
                    inSync.size() >= minimum ? inSync : List.of(),
                    image.supports(Feature.DAMAGED_RANGES));
        });
    }

    private static List<RepairSource> replicasOn(List<BrokerId> brokers) {
        return brokers.stream().<RepairSource>map(RepairSource.Replica::new).toList();
    }

    /** Reads what a source has at this offset. The future fails if the source cannot tell. */
    CompletableFuture<RepairBatches> read(ReplicaRuntime replica, RepairSource source, long offset) {
        return switch (source) {
            case RepairSource.Replica(BrokerId peer) ->
                call(peer, request(replica, offset).setWithBatches(true).setSkipsDamage(true))
                        .thenApply(response -> batchesOf(response, offset));
            case RepairSource.GivenUp(DamagedRange range, RepairBatches batches) ->
                CompletableFuture.completedFuture(
                        offset < range.endOffset() ? batches : RepairBatches.noneBefore(Long.MAX_VALUE));
        };
    }

    private static RepairBatches batchesOf(VerifyReplicaResponse response, long offset) {
        // Version 0.5.0 repeats an offset that is beyond its log end, and does not tell its compaction.
        return new RepairBatches(
                WireBytes.take(response.getBatches()),
                response.getNextOffset() > offset ? response.getNextOffset() : Long.MAX_VALUE,
                response.hasCleanedTo()
                        ? Optional.of(
                                new CompactionCheckpoint(response.getCleanedTo(), response.getTombstonesGoneBelow()))
                        : Optional.empty());
    }

    /** Has a peer verify some batches. The future fails if any is damaged. */
    CompletableFuture<VerifyReplicaResponse> verify(ReplicaRuntime replica, BrokerId peer, long offset) {
        return call(peer, request(replica, offset));
    }

    /** Tells the live replicas that this one has batches for an offset again. One that misses this asks after its backoff. */
    void announce(ReplicaRuntime replica, long offset) {
        for (RepairSource source :
                sourcesOf(replica).map(RepairSources::reachable).orElse(List.of())) {
            if (source instanceof RepairSource.Replica(BrokerId peer)) {
                call(peer, request(replica, offset).setHasNewBatches(true));
            }
        }
    }

    private static VerifyReplicaRequest.Builder request(ReplicaRuntime replica, long offset) {
        return VerifyReplicaRequest.newBuilder()
                .setTopicId(WireBytes.topicId(replica.id().topic()))
                .setPartition(replica.id().partition())
                .setOffset(offset);
    }

    private CompletableFuture<VerifyReplicaResponse> call(BrokerId peer, VerifyReplicaRequest.Builder request) {
        return peers.call(peer, ReplicationServiceGrpc.getVerifyReplicaMethod(), request.build(), RESPONSE_TIMEOUT_MS);
    }
}
