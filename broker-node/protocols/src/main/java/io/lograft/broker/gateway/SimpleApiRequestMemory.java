package io.lograft.broker.gateway;

import io.grpc.StatusRuntimeException;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.wire.GrpcErrors;

/**
 * Accounts for the memory of the requests that wait in one call of the simple API. The memory is charged to the budget
 * of the calling user, or of an anonymous client's address. Thread-safe.
 */
public final class SimpleApiRequestMemory implements AutoCloseable {
    static final int STEP_BYTES = 16 << 10;

    private final BrokerResourcePools budgets;
    private final Tenant tenant;
    private final TenantFairSharePool.Lease lease;
    private long coveredBytes;

    SimpleApiRequestMemory(BrokerResourcePools budgets, Tenant tenant) {
        this.budgets = budgets;
        this.tenant = tenant;
        this.lease = budgets.queuedRequests().lease(tenant);
    }

    public boolean tryTake(long bytes) {
        return lease.tryTake(bytes);
    }

    void release(long bytes) {
        lease.release(bytes);
    }

    /**
     * Makes a stream's lease cover the bytes that it holds now; false if there is no room. The lease changes in steps, so
     * that most small records take no lock and touch no counter that other streams use. The caller excludes other threads.
     */
    boolean tryCover(long bytes) {
        if (bytes > coveredBytes) {
            // Near the limit, a step may be refused although the bytes themselves fit.
            return tryGrowTo(bytes + STEP_BYTES) || tryGrowTo(bytes);
        }
        if (bytes == 0 || coveredBytes - bytes > 2 * STEP_BYTES) {
            long kept = bytes == 0 ? 0 : bytes + STEP_BYTES;
            lease.release(coveredBytes - kept);
            coveredBytes = kept;
        }
        return true;
    }

    private boolean tryGrowTo(long bytes) {
        boolean isTaken = lease.tryTake(bytes - coveredBytes);
        coveredBytes = isTaken ? bytes : coveredBytes;
        return isTaken;
    }

    /**
     * Returns true if memory for queued requests is low. gRPC streams should then take one request at a time, so that
     * clients are slowed down before any request is rejected.
     */
    boolean isScarce() {
        return !lease.hasRoom(budgets.queuedRequests().shareMax() / 2);
    }

    /** Counts a rejection, and returns the BUSY error that ends the call. */
    public StatusRuntimeException refusal() {
        return GrpcErrors.exception(budgets.refusals()
                .refuse(OverloadLimitName.QUEUED_REQUESTS, "too many requests of " + tenant + " wait at this broker"));
    }

    @Override
    public void close() {
        lease.close();
    }
}
