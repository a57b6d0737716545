package io.lograft.broker.gateway;

import io.grpc.StatusRuntimeException;
import io.lograft.broker.budget.Limit;
import io.lograft.broker.budget.LimitCounts;
import io.lograft.broker.budget.Pool;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.BoundedTasks;
import io.lograft.wire.GrpcErrors;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs one kind of simple API call on threads, and limits the concurrent calls of each tenant. A tenant at its limit
 * leaves a third as many slots for the others. Thread-safe.
 */
final class CallPlaces implements AutoCloseable {
    private final Limit limit;
    private final Pool places;
    private final BoundedTasks threads;
    private final LimitCounts refusals;

    CallPlaces(Limit limit, int ofTenantMax, LimitCounts refusals, Consumer<Throwable> fatal) {
        this.limit = limit;
        this.places = Pool.withShare(ofTenantMax);
        this.threads = new BoundedTasks(limit.label(), (int) places.size(), fatal);
        this.refusals = refusals;
    }

    /** Starts the call, or returns a BUSY error if no slot is free. {@code afterwards} runs in both cases. */
    Optional<StatusRuntimeException> run(Tenant tenant, Runnable call, Runnable afterwards) {
        Pool.Lease place = places.lease(tenant);
        boolean isTaken = place.tryTake(1)
                && threads.tryExecute(() -> {
                    try (place) {
                        call.run();
                    } finally {
                        afterwards.run();
                    }
                });
        if (isTaken) {
            return Optional.empty();
        }
        place.close();
        afterwards.run();
        String why = tenant + " has its share of the " + places.held()
                + " such calls that are open at this broker already; one user may have " + places.shareMax()
                + " at most";
        return Optional.of(GrpcErrors.exception(refusals.refuse(limit, why)));
    }

    @Override
    public void close() {
        threads.close();
    }
}
