package io.lograft.broker.host;

import com.google.protobuf.ByteString;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.ReplicaFileMaintenance;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.VerifyReplicaRequest;
import io.lograft.proto.v1.VerifyReplicaResponse;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Serves {@code VerifyReplica} requests for one log directory. A broker that repairs a damaged replica sends them to get intact
 * batches, or to learn whether this broker's replica is intact. Damage that a request meets here is repaired too. Thread-safe.
 */
final class VerifyReplicaHandler {
    static final int STEP_BYTES = 1 << 20;
    private static final int WAITING_MAX = 16;
    private static final int LISTED_RANGES_MAX = 1_000;

    private final Executor thread;
    private final LogDirectoryRepairer repairer;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    VerifyReplicaHandler(Executor thread, LogDirectoryRepairer repairer) {
        this.thread = thread;
        this.repairer = repairer;
    }

    CompletableFuture<VerifyReplicaResponse> verify(ReplicaRuntime replica, VerifyReplicaRequest request) {
        if (request.getHasNewBatches()) {
            repairer.retryNow(replica.id());
            return CompletableFuture.completedFuture(VerifyReplicaResponse.getDefaultInstance());
        }
        if (!waiting.tryAcquire()) {
            throw GrpcErrors.exception(
                    ErrorCode.BUSY, WAITING_MAX + " verifications wait for the disk of " + replica.name());
        }
        // A compaction may run meanwhile. So the batches are at least as compacted as before, and at most as
        // afterwards.
        return compactionOf(replica)
                .thenApplyAsync(before -> read(replica, request).setCleanedTo(before.cleanedTo()), thread)
                .thenCompose(response -> compactionOf(replica)
                        .thenApply(after -> response.setTombstonesGoneBelow(after.tombstonesGoneBelow())
                                .build()))
                .whenComplete((response, failure) -> waiting.release());
    }

    private static CompletableFuture<CompactionCheckpoint> compactionOf(ReplicaRuntime replica) {
        return withLog(replica, (log, highWatermark) -> log.compactionCheckpoint());
    }

    /** Has the replica compacted up to this offset, and answers at once with how far it is now. */
    static CompletableFuture<VerifyReplicaResponse> compact(ReplicaRuntime replica, long offset) {
        return withLog(
                replica,
                (log, highWatermark) -> VerifyReplicaResponse.newBuilder()
                        .setCleanedTo(log.peerCompaction().requested(offset))
                        .build());
    }

    private static <T> CompletableFuture<T> withLog(ReplicaRuntime replica, ReplicaFileMaintenance.LogWork<T> work) {
        return replica.storage().withLog(work).thenApply(result -> {
            if (result == null) {
                throw GrpcErrors.exception(ErrorCode.UNKNOWN_PARTITION, replica.name() + " has stopped here");
            }
            return result;
        });
    }

    private VerifyReplicaResponse.Builder read(ReplicaRuntime replica, VerifyReplicaRequest request) {
        PartitionLog log = replica.log();
        long offset = Math.max(request.getOffset(), log.logStartOffset());
        VerifyReplicaResponse.Builder response =
                VerifyReplicaResponse.newBuilder().setNextOffset(offset).setLogEndOffset(log.logEndOffset());
        if (offset >= response.getLogEndOffset()) {
            return response;
        }
        try {
            RepairBatches intact = log.damage().readIntact(offset, STEP_BYTES);
            if (intact.isEmpty()) {
                repairer.suspect(replica, offset);
                if (!request.getSkipsDamage()) {
                    throw GrpcErrors.exception(ErrorCode.STORAGE_ERROR, log.name() + " is damaged at offset " + offset);
                }
            }
            return response.setNextOffset(intact.nextOffset())
                    .setSizeBytes(intact.batches().remaining())
                    .setBatches(request.getWithBatches() ? ByteString.copyFrom(intact.batches()) : ByteString.EMPTY);
        } catch (IOException failed) {
            throw GrpcErrors.exception(ErrorCode.STORAGE_ERROR, DiskFault.describe(failed));
        }
    }

    /**
     * Lists the damaged ranges of an in-sync replica. One that is still being copied refuses, because it may yet get placeholders.
     * The ranges are read after the metadata, and a log publishes a placeholder before it is acknowledged, so none is missed.
     */
    static CompletableFuture<VerifyReplicaResponse> listDamage(ReplicaRuntime replica, ClusterImage image) {
        if (image.hostedPartition(replica.id())
                .filter(partition -> partition.isr().contains(replica.broker()))
                .isEmpty()) {
            throw GrpcErrors.exception(ErrorCode.UNAVAILABLE, replica.name() + " is not in sync here");
        }
        VerifyReplicaResponse.Builder response = VerifyReplicaResponse.newBuilder();
        for (DamagedRange range : replica.log().damage().ranges()) {
            if (response.getDamagedRangesCount() < LISTED_RANGES_MAX) {
                response.addDamagedRangesBuilder().setStartOffset(range.startOffset());
            }
            // At the limit, the last range covers all later ones.
            response.getDamagedRangesBuilder(response.getDamagedRangesCount() - 1)
                    .setEndOffset(range.endOffset());
        }
        return CompletableFuture.completedFuture(response.build());
    }
}
