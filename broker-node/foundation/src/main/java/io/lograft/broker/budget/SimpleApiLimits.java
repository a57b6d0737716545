package io.lograft.broker.budget;

/**
 * The limits on the streams and calls that one user may have open at a broker in the simple API, the gRPC API for
 * clients that use no SDK.
 */
public record SimpleApiLimits(int publishStreams, int subscribeStreams, int publishCalls, int fetchCalls) {
    public static SimpleApiLimits ofHeap(long heapBytes) {
        int moreMib = Math.clamp((heapBytes - MemoryBudgetCategory.SMALLEST_HEAP_BYTES) >> 20, 0, 1 << 20);
        return new SimpleApiLimits(256 + 8 * moreMib, 256 + 3 * moreMib, 1_000 + 4 * moreMib, 64 + moreMib);
    }
}
