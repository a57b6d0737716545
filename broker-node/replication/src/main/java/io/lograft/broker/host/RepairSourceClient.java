package io.lograft.broker.host;

import io.lograft.broker.host.repair.RepairSource;
import io.lograft.broker.host.repair.RepairSources;
import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.KeptLogCopy;
import io.lograft.proto.v1.ReplicationServiceGrpc;
import io.lograft.proto.v1.VerifyReplicaRequest;
import io.lograft.proto.v1.VerifyReplicaResponse;
import io.lograft.wire.WireBytes;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the other copies of a partition, and reads batches from them for a repair. Thread-safe. */
final class RepairSourceClient {
    private static final Logger LOG = LoggerFactory.getLogger(RepairSourceClient.class);
    private static final long RESPONSE_TIMEOUT_MS = 10_000;

    /** The offset of a request that reads no batches. */
    private static final long NO_OFFSET = Long.MAX_VALUE;

    private final RepairService.Context broker;
    private final Function<VerifyReplicaRequest, CompletableFuture<VerifyReplicaResponse>> local;
    private volatile RepairService.Bucket bucket =
            (pointer, offset) -> CompletableFuture.failedFuture(new IOException("remote storage has not started yet"));

    /** {@code local} serves the requests to this broker itself. */
    RepairSourceClient(
            RepairService.Context broker,
            Function<VerifyReplicaRequest, CompletableFuture<VerifyReplicaResponse>> local) {
        this.broker = broker;
        this.local = local;
    }

    void readBucketBy(RepairService.Bucket reader) {
        bucket = reader;
    }

    /** Returns a replica's sources according to the newest metadata, or empty if its partition is deleted. */
    Optional<RepairSources> sourcesOf(ReplicaRuntime replica) {
        return RepairSources.of(broker.controller().image(), replica.broker(), replica.id());
    }

    /** Asks a broker for its kept copies of a partition. */
    CompletableFuture<List<RepairSource.KeptCopy>> keptCopies(BrokerId peer, PartitionId id) {
        return call(peer, request(id, NO_OFFSET).setListsKeptCopies(true))
                .thenApply(response -> response.getKeptCopiesList().stream()
                        .map(copy -> new RepairSource.KeptCopy(peer, copy.getDirectoryId(), copy.getFolder()))
                        .toList());
    }

    /** Asks a broker for the damaged ranges of its replica. The future fails unless that runs and is in sync. */
    CompletableFuture<List<DamagedRange>> damageOf(BrokerId peer, PartitionId id) {
        return call(peer, request(id, NO_OFFSET).setListsDamage(true))
                .thenApply(response -> response.getDamagedRangesList().stream()
                        .map(range -> new DamagedRange(range.getStartOffset(), range.getEndOffset()))
                        .toList());
    }

    /** Asks the other replicas to compact up to an offset. Returns how far each is, or empty for one that does not answer. */
    CompletableFuture<Map<BrokerId, OptionalLong>> compactPeers(ReplicaRuntime replica, long offset) {
        ClusterImage image = broker.controller().image();
        Map<BrokerId, CompletableFuture<OptionalLong>> answers = new LinkedHashMap<>();
        for (BrokerId peer : image.hostedPartition(replica.id())
                .map(PartitionImage::replicaIds)
                .orElse(List.of())) {
            if (!peer.equals(replica.broker())) {
                boolean isLive = image.broker(peer).filter(BrokerImage::isLive).isPresent();
                answers.put(
                        peer,
                        isLive
                                ? compact(peer, replica, offset)
                                : CompletableFuture.completedFuture(OptionalLong.empty()));
            }
        }
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, answer -> answer.getValue().join())));
    }

    private CompletableFuture<OptionalLong> compact(BrokerId peer, ReplicaRuntime replica, long offset) {
        return call(peer, request(replica.id(), NO_OFFSET).setCompactBelow(offset))
                .thenApply(response -> OptionalLong.of(response.getCleanedTo()))
                .exceptionally(failure -> {
                    LOG.debug(
                            "{}: broker {} does not tell its compaction: {}", replica.name(), peer, failure.toString());
                    return OptionalLong.empty();
                });
    }

    /** Reads what a source has at this offset. The future fails if the source cannot tell. */
    CompletableFuture<RepairBatches> read(ReplicaRuntime replica, RepairSource source, long offset) {
        return switch (source) {
            case RepairSource.Replica(BrokerId peer) ->
                call(peer, request(replica.id(), offset).setWithBatches(true).setSkipsDamage(true))
                        .thenApply(response -> batchesOf(response, offset));
            case RepairSource.KeptCopy(BrokerId peer, String directoryId, String folder) ->
                call(
                                peer,
                                request(replica.id(), offset)
                                        .setKeptCopy(KeptLogCopy.newBuilder()
                                                .setDirectoryId(directoryId)
                                                .setFolder(folder)))
                        .thenApply(response -> batchesOf(response, offset));
            case RepairSource.KeptCopies unlisted ->
                throw new IllegalStateException(unlisted + " is read before it is listed");
            case RepairSource.Forced(DamagedRange range, RepairSource copy) ->
                range.contains(offset)
                        ? read(replica, copy, offset)
                        : CompletableFuture.completedFuture(RepairBatches.noneBefore(
                                offset < range.startOffset() ? range.startOffset() : Long.MAX_VALUE));
            case RepairSource.Bucket() -> readBucket(replica.id(), offset);
            case RepairSource.GivenUp(DamagedRange range, RepairBatches batches) ->
                CompletableFuture.completedFuture(
                        offset < range.endOffset() ? batches : RepairBatches.noneBefore(Long.MAX_VALUE));
        };
    }

    /** Reads with a deadline, because the directory's other repairs wait meanwhile. */
    private CompletableFuture<RepairBatches> readBucket(PartitionId id, long offset) {
        CompletableFuture<RepairBatches> response = bucket.read(
                        broker.controller().image().remote().log(id), offset)
                .copy();
        // The timer must not keep the batches in memory.
        AtomicReference<CompletableFuture<RepairBatches>> pending = new AtomicReference<>(response);
        broker.loop()
                .execute(() -> broker.loop()
                        .schedule(
                                RESPONSE_TIMEOUT_MS,
                                () -> Optional.ofNullable(pending.get())
                                        .ifPresent(late -> late.completeExceptionally(new IOException(
                                                "no response within " + RESPONSE_TIMEOUT_MS + " ms")))));
        return response.whenComplete((batches, failure) -> pending.set(null));
    }

    private static RepairBatches batchesOf(VerifyReplicaResponse response, long offset) {
        // A source repeats an offset that is beyond its log end. A kept copy may not know its compaction.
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
        return call(peer, request(replica.id(), offset));
    }

    /** Tells the live replicas that this one has batches for an offset again. One that misses this asks after its backoff. */
    void announce(ReplicaRuntime replica, long offset) {
        for (RepairSource source :
                sourcesOf(replica).map(RepairSources::reachable).orElse(List.of())) {
            if (source instanceof RepairSource.Replica(BrokerId peer)) {
                call(peer, request(replica.id(), offset).setHasNewBatches(true));
            }
        }
    }

    private static VerifyReplicaRequest.Builder request(PartitionId id, long offset) {
        return VerifyReplicaRequest.newBuilder()
                .setTopicId(WireBytes.topicId(id.topic()))
                .setPartition(id.partition())
                .setOffset(offset);
    }

    private CompletableFuture<VerifyReplicaResponse> call(BrokerId peer, VerifyReplicaRequest.Builder request) {
        if (peer.equals(broker.controller().registration().id())) {
            return CompletableFuture.completedFuture(request.build()).thenCompose(local);
        }
        return broker.peers()
                .call(peer, ReplicationServiceGrpc.getVerifyReplicaMethod(), request.build(), RESPONSE_TIMEOUT_MS);
    }
}
