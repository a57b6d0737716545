package io.lograft.broker.gateway;

import io.grpc.StatusRuntimeException;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.concurrent.BoundedVirtualThreadExecutor;
import io.lograft.wire.GrpcErrors;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs calls of the simple API on virtual threads, and limits how many run at once. Each kind of call has its own
 * executor. There is a limit for each tenant, which is a user or an anonymous client's IP address. The limit for all
 * tenants together is a third higher, so that one tenant cannot lock out the others. Thread-safe.
 */
final class SimpleApiCallExecutor implements AutoCloseable {
    private final OverloadLimitName limit;
    private final TenantFairSharePool slots;
    private final BoundedVirtualThreadExecutor threads;
    private final LimitRejectionCounter refusals;
    private HeapAccount heap = HeapAccount.NONE;

    SimpleApiCallExecutor(
            OverloadLimitName limit, int perTenantMax, LimitRejectionCounter refusals, Consumer<Throwable> fatal) {
        this.limit = limit;
        this.slots = TenantFairSharePool.withShare(perTenantMax);
        // Each thread holds a slot, so the slots are the limit.
        this.threads = new BoundedVirtualThreadExecutor(limit.label(), Integer.MAX_VALUE, fatal);
        this.refusals = refusals;
    }

    /** Applies another limit to new calls. */
    void limitTo(int perTenantMax) {
        slots.resizeToShare(perTenantMax);
    }

    /** Counts each running call against the heap budget. To be called before the first call. */
    void countAgainst(HeapAccount account, int callBytes) {
        heap = account;
        account.count(() -> slots.held() * callBytes);
    }

    /** Starts the call, or returns a BUSY error if no slot is free. {@code afterwards} runs in both cases, without the slot. */
    Optional<StatusRuntimeException> run(Tenant tenant, Runnable call, Runnable afterwards) {
        TenantFairSharePool.Lease slot = slots.lease(tenant);
        if (!heap.takesSessionBeside(slot.heldByTenant())) {
            slot.close();
            afterwards.run();
            String why = "this broker has no memory for another stream of " + tenant;
            return Optional.of(GrpcErrors.exception(refusals.refuse(OverloadLimitName.HEAP, why)));
        }
        boolean isTaken = slot.tryTake(1)
                && threads.tryExecute(() -> {
                    try (slot) {
                        call.run();
                    } finally {
                        afterwards.run();
                    }
                });
        if (isTaken) {
            return Optional.empty();
        }
        slot.close();
        afterwards.run();
        String why = tenant + " has its share of the " + slots.held()
                + " such calls that are open at this broker already; one user may have " + slots.shareMax()
                + " at most";
        return Optional.of(GrpcErrors.exception(refusals.refuse(limit, why)));
    }

    @Override
    public void close() {
        threads.close();
    }
}
