package io.lograft.broker.api.produce;

import io.lograft.broker.concurrent.FairRoom;

/**
 * Meets overload: bounds the unanswered batches of all gRPC produce streams of a broker, as {@code FrameMemory} does for
 * Kafka's protocol. Followers have to fetch within their lag time what a leader has appended; so beyond a short backlog
 * requests wait for their turn before they are appended, and beyond a long queue they are refused. Batches of a stalled
 * partition keep their room until they are answered. Safe for use by several threads.
 */
public final class ProduceBacklog {
    /** A stream with no more than this unanswered has room of its own, and does not queue behind others' full buffers. */
    static final int MODEST_BYTES_MAX = 64 << 10;

    /** HTTP/2 lets the client of a stream that waits send so much more. */
    static final int WINDOW_BYTES = 1 << 20;

    private static final int HEAP_PARTS_APPENDED = 32;
    private static final int HEAP_PARTS_WAITING = 2;
    private static final int ORDINARY_PER_MODEST = 4;

    /** What becomes of a request. Exactly one method is called. */
    interface Request {
        /** Each batch is to be released from the room once it is answered. */
        void admitted(FairRoom room);

        /** The same after a wait, on any thread, which may hold locks. */
        void admittedLater(FairRoom room);

        void refused();
    }

    private final long streamBytesMax;
    private final FairRoom ordinary;
    private final FairRoom modest;
    private final FairRoom queue;

    public ProduceBacklog(long streamBytesMax, long heapBytesMax) {
        // One stream alone is to fill only half of the room.
        this.streamBytesMax = Math.min(streamBytesMax, heapBytesMax / HEAP_PARTS_APPENDED / 2);
        this.ordinary = new FairRoom(2 * this.streamBytesMax);
        this.modest = new FairRoom(2 * this.streamBytesMax / ORDINARY_PER_MODEST);
        this.queue = new FairRoom(heapBytesMax / HEAP_PARTS_WAITING);
    }

    /** No more is to be read from a stream with so many unanswered bytes. */
    long streamBytesMax() {
        return streamBytesMax;
    }

    /** A stream has read a request; {@code streamBytes} are its unanswered ones with these. */
    void enter(long bytes, long streamBytes, Request request) {
        long heldBytes = bytes + WINDOW_BYTES;
        if (streamBytes <= MODEST_BYTES_MAX && modest.tryTake(bytes)) {
            request.admitted(modest);
        } else if (ordinary.tryTake(bytes)) {
            request.admitted(ordinary);
        } else if (!queue.tryTake(heldBytes)) {
            request.refused();
        } else {
            Runnable granted = () -> {
                queue.release(heldBytes);
                request.admittedLater(ordinary);
            };
            if (ordinary.take(bytes, granted)) {
                granted.run();
            }
        }
    }
}
