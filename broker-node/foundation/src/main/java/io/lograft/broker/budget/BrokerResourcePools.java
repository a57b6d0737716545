package io.lograft.broker.budget;

/**
 * The limited pools of memory and streams that the clients of one broker share. The {@link MemoryPlan} has
 * the sizes of the memory pools. Each parameter below says what counts against its pool.
 *
 * @param openCalls bytes of the state and the headers of gRPC calls
 * @param ordinaryRequests bytes of gRPC requests that have arrived in part, or that their service has not read yet
 * @param largeRequests like {@code ordinaryRequests}, but for requests of several megabytes, which would otherwise
 *     crowd out ordinary ones
 * @param responses bytes of gRPC responses that their clients have not read yet
 * @param metadataWatches open {@code WatchMetadata} streams
 * @param queuedRequests bytes of decoded requests that await their response, except requests on produce streams
 * @param reading bytes of batches fetched or decompressed for the web console and for the simple API
 * @param httpResponses bytes of metrics and console pages that their clients have not read yet
 * @param relayedResponses response bytes that can pile up when this broker forwards a client's stream to another
 *     broker, and the client stops reading
 * @param unverifiedBytesMax the most bytes that all connections from brokers without a certificate may hold together
 * @param heap the parent of the pools that lie in the heap
 */
public record BrokerResourcePools(
        TenantFairSharePool openCalls,
        TenantFairSharePool ordinaryRequests,
        TenantFairSharePool largeRequests,
        TenantFairSharePool responses,
        TenantFairSharePool metadataWatches,
        TenantFairSharePool queuedRequests,
        TenantFairSharePool reading,
        TenantFairSharePool httpResponses,
        TenantFairSharePool relayedResponses,
        long unverifiedBytesMax,
        LimitRejectionCounter refusals,
        HeapBudget heap) {

    /** Creates pools with a heap budget of their own. */
    public static BrokerResourcePools ofThisProcess() {
        return of(new HeapBudget(MemoryPlan.ofThisProcess()));
    }

    /** Creates pools with a heap budget of their own, for a heap of this size. */
    public static BrokerResourcePools ofHeap(long heapBytes) {
        return of(new HeapBudget(MemoryPlan.ofHeap(heapBytes)));
    }

    public static BrokerResourcePools of(HeapBudget heap) {
        MemoryPlan plan = heap.plan();
        return new BrokerResourcePools(
                heap.pool(MemoryBudgetCategory.OPEN_CALLS),
                new TenantFairSharePool(plan.bytes(MemoryBudgetCategory.ORDINARY_REQUESTS)),
                new TenantFairSharePool(plan.bytes(MemoryBudgetCategory.LARGE_REQUESTS)),
                new TenantFairSharePool(plan.bytes(MemoryBudgetCategory.RESPONSES)),
                new TenantFairSharePool(plan.watchesMax()),
                heap.pool(MemoryBudgetCategory.QUEUED_REQUESTS),
                heap.pool(MemoryBudgetCategory.READING),
                heap.pool(MemoryBudgetCategory.HTTP_RESPONSES),
                new TenantFairSharePool(plan.bytes(MemoryBudgetCategory.RELAYED_RESPONSES)),
                plan.bytes(MemoryBudgetCategory.UNVERIFIED_BROKERS),
                new LimitRejectionCounter(),
                heap);
    }
}
