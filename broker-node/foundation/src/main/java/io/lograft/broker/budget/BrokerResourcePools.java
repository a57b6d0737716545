package io.lograft.broker.budget;

/**
 * The limited pools of memory and streams that the clients of one broker share. {@link MemoryBudgetCategory} defines
 * the sizes of the memory pools. Each parameter below says what counts against its pool.
 *
 * @param openCalls bytes of the state and the headers of gRPC calls
 * @param ordinaryRequests bytes of gRPC requests that have arrived in part, or that their service has not read yet
 * @param largeRequests like {@code ordinaryRequests}, but for requests of several megabytes, which would otherwise
 *     crowd out ordinary ones
 * @param responses bytes of gRPC responses that their clients have not read yet
 * @param metadataWatches open {@code WatchMetadata} streams
 * @param queuedRequests bytes of decoded requests that await their response, except requests on produce streams
 * @param reading bytes of batches fetched or decompressed for the web console and for the simple API (the gRPC API for
 *     clients without an SDK)
 * @param httpResponses bytes of metrics and console pages that their clients have not read yet
 * @param relayedResponses response bytes that can pile up when this broker forwards a client's stream to another
 *     broker, and the client stops reading
 * @param unverifiedBytesMax the most bytes that all connections from brokers without a certificate may hold together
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
        LimitRejectionCounter refusals) {
    /** A tenant's share of this has room for a request of the greatest size, however small the heap is. */
    private static final long ONE_REQUEST_BYTES = 23 << 20;

    private static final int WATCHES_MIN = 10_000;
    private static final int HEAP_BYTES_PER_WATCH = 48 << 10;

    /** One user's share has a watch for each connection that the heap allows. */
    public static long watchesOfHeap(long heapBytes) {
        return Math.max(WATCHES_MIN, heapBytes / HEAP_BYTES_PER_WATCH);
    }

    public static BrokerResourcePools ofThisProcess() {
        return ofHeap(Runtime.getRuntime().maxMemory());
    }

    public static BrokerResourcePools ofHeap(long heapBytes) {
        return new BrokerResourcePools(
                new TenantFairSharePool(MemoryBudgetCategory.OPEN_CALLS.bytesOf(heapBytes)),
                new TenantFairSharePool(MemoryBudgetCategory.ORDINARY_REQUESTS.bytesOf(heapBytes)),
                new TenantFairSharePool(
                        Math.max(ONE_REQUEST_BYTES, MemoryBudgetCategory.LARGE_REQUESTS.bytesOf(heapBytes))),
                new TenantFairSharePool(MemoryBudgetCategory.RESPONSES.bytesOf(heapBytes)),
                new TenantFairSharePool(watchesOfHeap(heapBytes)),
                new TenantFairSharePool(
                        Math.max(ONE_REQUEST_BYTES, MemoryBudgetCategory.QUEUED_REQUESTS.bytesOf(heapBytes))),
                new TenantFairSharePool(MemoryBudgetCategory.READING.bytesOf(heapBytes)),
                new TenantFairSharePool(MemoryBudgetCategory.HTTP_RESPONSES.bytesOf(heapBytes)),
                new TenantFairSharePool(MemoryBudgetCategory.RELAYED_RESPONSES.bytesOf(heapBytes)),
                Math.max(ONE_REQUEST_BYTES, MemoryBudgetCategory.UNVERIFIED_BROKERS.bytesOf(heapBytes)),
                new LimitRejectionCounter());
    }
}
