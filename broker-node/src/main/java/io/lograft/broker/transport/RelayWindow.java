package io.lograft.broker.transport;

import io.grpc.StatusRuntimeException;
import io.lograft.broker.budget.Limit;
import io.lograft.broker.budget.LimitCounts;
import io.lograft.broker.budget.Pool;
import io.lograft.broker.budget.Tenant;
import io.lograft.client.transport.Http2Tuning;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;

/**
 * The memory of one relayed stream whose client does not read. The other broker goes on sending until HTTP/2's window is
 * full. gRPC does not tell how much has come, so the whole window counts. Safe for use by several threads.
 */
final class RelayWindow {
    private final Pool.Lease lease;
    private final Tenant tenant;
    private final LimitCounts refusals;
    private boolean isHeld;

    RelayWindow(Pool.Lease lease, Tenant tenant, LimitCounts refusals) {
        this.lease = lease;
        this.tenant = tenant;
        this.refusals = refusals;
    }

    /** False if the tenant has no room for another stream that waits. */
    synchronized boolean tryHold() {
        isHeld = isHeld || lease.tryTake(Http2Tuning.FLOW_CONTROL_WINDOW_BYTES);
        return isHeld;
    }

    synchronized void release() {
        lease.release(isHeld ? Http2Tuning.FLOW_CONTROL_WINDOW_BYTES : 0);
        isHeld = false;
    }

    /** Counts a refusal, and returns the end of its call. */
    StatusRuntimeException refusal() {
        return GrpcErrors.exception(
                ErrorCode.BUSY,
                refusals.refuse(Limit.RELAYED_RESPONSES, tenant + " leaves too many relayed streams unread"));
    }
}
