package io.lograft.broker.host;

import com.google.protobuf.ByteString;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.SegmentVerificationResult;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.VerifyReplicaRequest;
import io.lograft.proto.v1.VerifyReplicaResponse;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Serves {@code VerifyReplica} requests for one log directory. A broker that is repairing a damaged replica sends this
 * request to learn whether this broker's replica of the partition is intact. Thread-safe.
 *
 * <p>If the local replica is damaged too, the handler only returns an error. It does not mark the replica to be copied
 * again, because the requester has no intact copy either. This broker's scrub (background verification) deals with the
 * damage.
 */
final class VerifyReplicaHandler {
    static final int STEP_BYTES = 1 << 20;
    private static final int WAITING_MAX = 16;

    private final Executor thread;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    VerifyReplicaHandler(Executor thread) {
        this.thread = thread;
    }

    CompletableFuture<VerifyReplicaResponse> verify(PartitionLog log, VerifyReplicaRequest request) {
        if (!waiting.tryAcquire()) {
            throw GrpcErrors.exception(
                    ErrorCode.BUSY, WAITING_MAX + " verifications wait for the disk of " + log.name());
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return read(log, request);
                    } catch (IOException failed) {
                        throw GrpcErrors.exception(ErrorCode.STORAGE_ERROR, DiskFault.describe(failed));
                    } finally {
                        waiting.release();
                    }
                },
                thread);
    }

    /**
     * Verifies one step's batches. It crosses segment boundaries, because the peer's segments may end at other offsets.
     */
    private static VerifyReplicaResponse read(PartitionLog log, VerifyReplicaRequest request) throws IOException {
        long offset = Math.max(request.getOffset(), log.logStartOffset());
        int sizeBytes = 0;
        ByteString batches = ByteString.EMPTY;
        while (sizeBytes < STEP_BYTES) {
            SegmentVerificationResult run = log.verify(offset, STEP_BYTES - sizeBytes);
            if (run.sizeBytes() == 0) {
                if (sizeBytes == 0 && run.damage().isPresent()) {
                    throw run.damage().get();
                }
                break;
            }
            if (request.getWithBatches()
                    && log.read(offset, run.sizeBytes(), run.nextOffset()) instanceof LogReadResult.Batches read) {
                for (ByteBuffer slice : read.slices()) {
                    batches = batches.concat(ByteString.copyFrom(slice.duplicate()));
                }
            }
            offset = run.nextOffset();
            sizeBytes += run.sizeBytes();
        }
        return VerifyReplicaResponse.newBuilder()
                .setNextOffset(offset)
                .setSizeBytes(sizeBytes)
                .setLogEndOffset(log.logEndOffset())
                .setBatches(batches)
                .build();
    }
}
