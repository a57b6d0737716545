package io.lograft.broker.replica;

import io.lograft.broker.invariant.Check;
import java.util.Arrays;

/** The sizes of the batches that a leader has sent to one follower, and that are not acknowledged yet. */
final class InFlightReplicationBatches {
    // A ring buffer in offset order. Its capacity is a power of two.
    private long[] endOffsets = new long[16];
    private int[] sizes = new int[16];
    private int head;
    private int count;

    /** The sum of the sizes in the ring. */
    private long bytesInFlight;

    void clear() {
        head = 0;
        count = 0;
        bytesInFlight = 0;
    }

    long bytesInFlight() {
        return bytesInFlight;
    }

    void sent(long endOffset, int bytes) {
        if (count == endOffsets.length) {
            grow();
        }
        int slot = (head + count) & (endOffsets.length - 1);
        endOffsets[slot] = endOffset;
        sizes[slot] = bytes;
        count++;
        bytesInFlight += bytes;
    }

    void acknowledged(long logEndOffset) {
        while (count > 0 && endOffsets[head] <= logEndOffset) {
            bytesInFlight -= sizes[head];
            head = (head + 1) & (endOffsets.length - 1);
            count--;
        }
        Check.that(count > 0 || bytesInFlight == 0, "bytes are in flight without a batch");
    }

    private void grow() {
        int capacity = endOffsets.length;
        long[] longerOffsets = Arrays.copyOf(endOffsets, capacity * 2);
        int[] longerSizes = Arrays.copyOf(sizes, capacity * 2);
        // Entries that had wrapped around go behind the old end, so that the ring is in one piece again.
        System.arraycopy(endOffsets, 0, longerOffsets, capacity, head);
        System.arraycopy(sizes, 0, longerSizes, capacity, head);
        endOffsets = longerOffsets;
        sizes = longerSizes;
    }
}
