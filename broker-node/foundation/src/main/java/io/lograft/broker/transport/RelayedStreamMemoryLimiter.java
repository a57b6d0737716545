package io.lograft.broker.transport;

import io.grpc.StatusRuntimeException;
import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.client.transport.Http2Tuning;
import io.lograft.wire.GrpcErrors;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Reserves memory for the unread responses of one gRPC stream that this broker relays from another broker to a client.
 * When the client stops reading, the other broker keeps sending until the stream's HTTP/2 window is full. gRPC does not
 * report how much has arrived, so the whole initial window is reserved. {@link Http2WindowMemoryBudget} covers any
 * growth of the window. Thread-safe.
 */
final class RelayedStreamMemoryLimiter {
    /** Every large message makes its stream wait for a moment, also if the client reads at once. */
    static final long GRACE_MS = 1_000;

    private final TenantFairSharePool.Lease lease;
    private final Tenant tenant;
    private final LimitRejectionCounter refusals;
    private final Executor afterGrace;
    private boolean isHeld;
    private long waitsEnded;

    /** {@code afterGrace} runs each task {@link #GRACE_MS} later. */
    RelayedStreamMemoryLimiter(
            TenantFairSharePool.Lease lease, Tenant tenant, LimitRejectionCounter refusals, Executor afterGrace) {
        this.lease = lease;
        this.tenant = tenant;
        this.refusals = refusals;
        this.afterGrace = afterGrace;
    }

    /** The stream begins to wait. It is refused if it still waits after the grace, and its tenant has no room for it. */
    synchronized void hold(Consumer<StatusRuntimeException> refuse) {
        long wait = waitsEnded;
        if (!isCovered(wait)) {
            afterGrace.execute(() -> {
                if (!isCovered(wait)) {
                    refuse.accept(refusal());
                }
            });
        }
    }

    /**
     * Tries to reserve memory for the stream while it waits for its client. Returns true if the memory is reserved, or
     * if the wait with this number has already ended.
     */
    private synchronized boolean isCovered(long wait) {
        if (wait != waitsEnded) {
            return true;
        }
        isHeld = isHeld || lease.tryTake(Http2Tuning.FLOW_CONTROL_WINDOW_BYTES);
        return isHeld;
    }

    synchronized void release() {
        lease.release(isHeld ? Http2Tuning.FLOW_CONTROL_WINDOW_BYTES : 0);
        isHeld = false;
        waitsEnded++;
    }

    /** Counts a rejection, and returns the BUSY error that ends the call. */
    private StatusRuntimeException refusal() {
        return GrpcErrors.exception(refusals.refuse(
                OverloadLimitName.RELAYED_RESPONSES, tenant + " leaves too many relayed streams unread"));
    }
}
