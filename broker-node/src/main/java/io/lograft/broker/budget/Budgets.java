package io.lograft.broker.budget;

/**
 * The pools of one broker. The sizes of those for memory follow from the heap, which is also the JVM's limit for
 * network buffers.
 *
 * @param openCalls bytes of the state and the headers of gRPC calls
 * @param ordinaryRequests bytes of gRPC requests that have arrived in part, or that their service has not read yet
 * @param largeRequests the same for requests of several megabytes, which thus cannot crowd out the ordinary ones
 * @param responses bytes of gRPC responses that their clients have not read yet
 * @param metadataWatches open {@code WatchMetadata} streams
 * @param queuedRequests bytes of decoded requests that wait for their answer, but for those of produce streams
 * @param reading bytes of the batches that the simple API and the console have fetched or decompressed
 * @param httpResponses bytes of metrics and of the console's pages that their clients have not read yet
 */
public record Budgets(
        Pool openCalls,
        Pool ordinaryRequests,
        Pool largeRequests,
        Pool responses,
        Pool metadataWatches,
        Pool queuedRequests,
        Pool reading,
        Pool httpResponses,
        LimitCounts refusals) {
    /** A tenant's share of this has room for a request of the greatest size, however small the heap is. */
    private static final long ONE_REQUEST_BYTES = 24 << 20;

    private static final int WATCHES_MAX = 10_000;

    public static Budgets ofThisProcess() {
        return ofHeap(Runtime.getRuntime().maxMemory());
    }

    public static Budgets ofHeap(long heapBytes) {
        return new Budgets(
                new Pool(heapBytes / 8),
                new Pool(heapBytes / 8 * 3),
                new Pool(Math.max(ONE_REQUEST_BYTES, heapBytes / 8)),
                new Pool(heapBytes / 2),
                new Pool(WATCHES_MAX),
                new Pool(Math.max(ONE_REQUEST_BYTES, heapBytes / 6)),
                new Pool(heapBytes / 8 * 3),
                new Pool(heapBytes / 64),
                new LimitCounts());
    }
}
