package io.lograft.broker.cluster;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.BrokerId;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Hands out producer ids on a broker, one at a time, from blocks that the broker reserves in the metadata quorum. Ids
 * left in a block when the process ends are never used. Thread-safe.
 */
public final class BrokerProducerIdAllocator {
    private static final int BLOCK_IDS = 1_000;
    private static final int WAITING_MAX = 10_000;

    private final BrokerId self;
    private final BrokerSession session;
    private final Queue<CompletableFuture<Long>> waiting = new ArrayDeque<>();
    private long next;
    private long end;
    private boolean isRequestInFlight;

    /** Creates an allocator that reserves its first block on first use. */
    public BrokerProducerIdAllocator(BrokerId self, BrokerSession session) {
        this.self = self;
        this.session = session;
    }

    /**
     * Returns a producer id that is unique in the cluster. Fails with a gRPC status exception if no controller can be
     * reached.
     */
    public CompletableFuture<Long> next() {
        synchronized (this) {
            if (next < end) {
                return CompletableFuture.completedFuture(next++);
            }
            if (waiting.size() >= WAITING_MAX) {
                return CompletableFuture.failedFuture(GrpcErrors.exception(
                        io.lograft.model.ErrorCode.BUSY, WAITING_MAX + " producers wait for their ids"));
            }
            CompletableFuture<Long> id = new CompletableFuture<>();
            waiting.add(id);
            if (isRequestInFlight) {
                return id;
            }
            isRequestInFlight = true;
            requestBlock();
            return id;
        }
    }

    private void requestBlock() {
        BrokerRef ref = new BrokerRef(self, session.brokerEpoch());
        session.submit(new MetadataCommand.AllocateProducerIds(ref, BLOCK_IDS)).whenComplete(this::onResponse);
    }

    private void onResponse(MetadataCommandReply reply, Throwable failure) {
        if (failure != null) {
            failAll(failure);
        } else if (reply.result() instanceof MetadataCommandReply.ProducerIdBlock block) {
            serve(block);
        } else {
            failAll(GrpcErrors.exception(reply.error(), reply.message()));
        }
    }

    private void serve(MetadataCommandReply.ProducerIdBlock block) {
        List<Runnable> served = new ArrayList<>();
        synchronized (this) {
            next = block.first();
            end = block.first() + block.count();
            while (!waiting.isEmpty() && next < end) {
                CompletableFuture<Long> one = waiting.poll();
                long id = next++;
                served.add(() -> one.complete(id));
            }
            isRequestInFlight = !waiting.isEmpty();
            if (isRequestInFlight) {
                requestBlock();
            }
        }
        served.forEach(Runnable::run);
    }

    private void failAll(Throwable failure) {
        List<CompletableFuture<Long>> failed;
        synchronized (this) {
            isRequestInFlight = false;
            failed = List.copyOf(waiting);
            waiting.clear();
        }
        failed.forEach(one -> one.completeExceptionally(failure));
    }
}
