package io.lograft.broker.rest;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.http.HttpFailures;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;

/** Counts the heap that the work on one REST request takes, besides its body. Owned by: the request's thread. */
final class RestRequestMemory implements AutoCloseable {
    private final BrokerResourcePools budgets;
    private final Tenant tenant;
    private final TenantFairSharePool.Lease lease;
    private long takenBytes;

    RestRequestMemory(BrokerResourcePools budgets, Tenant tenant) {
        this.budgets = budgets;
        this.tenant = tenant;
        this.lease = budgets.queuedRequests().lease(tenant);
    }

    /** Takes so many more bytes, or throws {@link RequestFailedException}. It is retriable only if a retry can help. */
    void take(int bytes) {
        takenBytes += bytes;
        long shareMax = budgets.queuedRequests().shareMax();
        if (takenBytes > shareMax) {
            Failure lasting = refuse("the request needs more than the " + shareMax + " bytes of memory that a user may "
                    + "have at this broker; send fewer or smaller records at a time, or ask for fewer");
            throw new RequestFailedException(HttpFailures.withStatus(lasting.withCode(ErrorCode.INVALID_REQUEST), 413));
        }
        if (!lease.tryTake(bytes)) {
            throw new RequestFailedException(refuse("too many requests of " + tenant + " wait at this broker"));
        }
    }

    private Failure refuse(String why) {
        return budgets.refusals().refuse(OverloadLimitName.QUEUED_REQUESTS, why);
    }

    @Override
    public void close() {
        lease.close();
    }
}
