package io.lograft.broker.api.produce;

import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.FifoByteBudget;

/**
 * Meets overload: bounds the unanswered batches of all gRPC produce streams of a broker, as {@code FrameMemory} does for
 * Kafka's protocol. Followers have to fetch within their lag time what a leader has appended; so beyond a short backlog
 * requests wait for their turn before they are appended, and beyond a long queue they are refused. Batches of {@link
 * StalledPartitions} leave the backlog early. Safe for use by several threads.
 */
public final class ProduceBacklog {
    /** A stream with no more than this unanswered has room of its own, and does not queue behind others' full buffers. */
    static final int MODEST_BYTES_MAX = 64 << 10;

    private static final long LOOK_MS = 250;
    private static final int ORDINARY_PER_MODEST = 4;

    /** What becomes of a request. Exactly one method is called. */
    interface Request {
        /** Each batch is to be released from the room once it is answered. */
        void admitted(FifoByteBudget budget);

        /** The same after a wait, on any thread, which may hold locks. */
        void admittedLater(FifoByteBudget budget);

        void refused();
    }

    private final long streamBytesMax;
    private final FifoByteBudget ordinary;
    private final FifoByteBudget modest;
    private final FifoByteBudget queue;
    private final StalledPartitions stalled;

    public ProduceBacklog(long streamBytesMax, long heapBytesMax) {
        // One stream alone is to fill only half of the room.
        long ordinaryBytesMax =
                MemoryUse.PRODUCE_APPENDED.bytesOf(heapBytesMax) * ORDINARY_PER_MODEST / (ORDINARY_PER_MODEST + 1);
        this.streamBytesMax = Math.min(streamBytesMax, ordinaryBytesMax / 2);
        this.ordinary = new FifoByteBudget(2 * this.streamBytesMax);
        this.modest = new FifoByteBudget(2 * this.streamBytesMax / ORDINARY_PER_MODEST);
        long queueBytesMax = MemoryUse.PRODUCE_WAITING.bytesOf(heapBytesMax);
        this.queue = new FifoByteBudget(queueBytesMax);
        this.stalled = new StalledPartitions(queue, Math.min(2 * this.streamBytesMax, queueBytesMax / 2));
    }

    /** Looks for stalled partitions from now on. No disk may hold up this loop. */
    public void watchStallsOn(EventLoop loop) {
        loop.scheduleEvery(LOOK_MS, stalled::look);
    }

    StalledPartitions stalled() {
        return stalled;
    }

    /** No more is to be read from a stream with so many unanswered bytes. */
    long streamBytesMax() {
        return streamBytesMax;
    }

    /** A stream has read a request; {@code streamBytes} are its unanswered ones with these. */
    void enter(long bytes, long streamBytes, Request request) {
        if (streamBytes <= MODEST_BYTES_MAX && modest.tryTake(bytes)) {
            request.admitted(modest);
        } else if (ordinary.tryTake(bytes)) {
            request.admitted(ordinary);
        } else if (!queue.tryTake(bytes)) {
            request.refused();
        } else {
            Runnable granted = () -> {
                queue.release(bytes);
                request.admittedLater(ordinary);
            };
            if (ordinary.take(bytes, granted)) {
                granted.run();
            }
        }
    }
}
