package io.lograft.broker.kafka.fetch;

import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the broker memory that holds records which were read for Kafka fetch responses, but are not sent yet. Each
 * user (principal) may hold only a share of this memory.
 *
 * <p>A consumer may leave a response unread for minutes. So the more memory a user holds, the smaller that user's
 * responses become, which leaves room for the user's other consumers. A user whose share is exhausted gets no records,
 * while other users continue.
 *
 * <p>A fetch that gets no records for lack of memory is counted, and takes the memory of a client that does not read. That client's
 * connection is closed, so it fetches the same records again when it polls. Thread-safe.
 */
public final class FetchMemoryLimiter {
    private static final int RESPONSE_BYTES_MAX = 8 << 20;
    /** A socket buffer accepts this much even if the consumer does not read. */
    private static final int RESPONSE_BYTES_MIN = 16 << 10;

    private static final int SHARES = 8;

    /** A consumer that is not busy reads much sooner. */
    static final long UNREAD_MS_MIN = 2_000;

    private record Unsent(Tenant user, TenantFairSharePool.Lease lease, KafkaRequestContext.Connection connection) {}

    private final TenantFairSharePool pool;
    private final LimitRejectionCounter refusals;
    private final Set<Unsent> unsent = ConcurrentHashMap.newKeySet();

    public FetchMemoryLimiter(long bytesMax, LimitRejectionCounter refusals) {
        this.pool = new TenantFairSharePool(bytesMax);
        this.refusals = refusals;
    }

    public long heldBytes() {
        return pool.held();
    }

    /** Opens a lease for the records of one response. The caller closes it. */
    public TenantFairSharePool.Lease lease(Tenant user) {
        return pool.lease(user);
    }

    /**
     * Returns the current size limit of a response, or 0 if the user's share is exhausted. It falls to the minimum once
     * the user holds half of the memory, or only an eighth is free.
     */
    public int responseBytesMax(TenantFairSharePool.Lease lease) {
        long ample = Math.min(pool.size() / 2 - lease.heldByTenant(), pool.size() / 8 * 7 - pool.held());
        return (int) Math.min(lease.room(), Math.clamp(ample / SHARES, RESPONSE_BYTES_MIN, RESPONSE_BYTES_MAX));
    }

    /** Returns the size limit of a response's first batch. There is none for a user that holds no memory. */
    public int firstBatchBytesMax(TenantFairSharePool.Lease lease) {
        return lease.heldByTenant() == 0 ? Integer.MAX_VALUE : Math.clamp(lease.room(), 0, Integer.MAX_VALUE);
    }

    /** Notes that a call's response holds this lease, until it is sent. */
    public void sending(KafkaRequestContext call, TenantFairSharePool.Lease lease) {
        Unsent response = new Unsent(Tenant.of(call.caller().identity()), lease, call.connection());
        unsent.add(response);
        call.finished().thenRun(() -> unsent.remove(response));
    }

    /**
     * Counts a fetch that waits for memory, and drops the largest response that its client does not read. A user takes only from itself,
     * or from users that hold more.
     */
    public void waiting(Tenant user, TenantFairSharePool.Lease lease) {
        refusals.refuse(OverloadLimitName.FETCH_MEMORY, "a fetch of " + user + " waits for memory");
        Unsent largest = unsent.stream()
                .filter(response -> response.connection().unreadMs() >= UNREAD_MS_MIN)
                .filter(response ->
                        response.user().equals(user) || response.lease().heldByTenant() > lease.heldByTenant())
                .reduce((one, other) -> one.lease().amount() >= other.lease().amount() ? one : other)
                .orElse(null);
        if (largest != null && unsent.remove(largest)) {
            refusals.refuse(
                    OverloadLimitName.UNREAD_FETCHES,
                    "closed a connection from " + largest.connection().clientHost()
                            + " that does not read its records, because other fetches wait for memory");
            largest.connection().drop();
        }
    }
}
