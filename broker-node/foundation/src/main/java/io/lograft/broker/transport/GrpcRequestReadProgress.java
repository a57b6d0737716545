package io.lograft.broker.transport;

import io.netty.buffer.ByteBuf;

/**
 * Tracks how much of one gRPC call's requests has arrived at the broker, by parsing the call's HTTP/2 DATA frames. It
 * measures the memory that the requests hold, and how long the broker has been waiting for an incomplete request. On
 * the wire, a request is a flag byte, a four-byte size, and that many bytes. Does no I/O.
 */
final class GrpcRequestReadProgress {
    /** Larger requests have a pool of their own. */
    static final int ORDINARY_BYTES_MAX = 2 << 20;

    /** gRPC keeps objects for each frame, so a request that trickles in takes more memory than its bytes do. */
    static final int FRAME_COST_BYTES = 128;

    private static final int PREFIX_BYTES = 5;

    private int prefixRead;
    private int size;
    private long bodyRead;
    private boolean hasWholeRequest;
    private boolean hasEnded;
    private long heldBytes;
    private long heldFrames;
    private int waitedTicks;

    /** The next frame has come. Does not move the buffer's reader index. */
    void read(ByteBuf frame) {
        int end = frame.writerIndex();
        int at = frame.readerIndex();
        heldBytes += end - at;
        heldFrames++;
        while (at < end) {
            if (prefixRead < PREFIX_BYTES) {
                // The flag byte is shifted out by the four that follow it.
                size = (size << Byte.SIZE) | frame.getUnsignedByte(at++);
                prefixRead++;
            } else {
                int count = (int) Math.min(end - at, Integer.toUnsignedLong(size) - bodyRead);
                bodyRead += count;
                at += count;
            }
            if (prefixRead == PREFIX_BYTES && bodyRead == Integer.toUnsignedLong(size)) {
                prefixRead = 0;
                bodyRead = 0;
                hasWholeRequest = true;
                waitedTicks = 0;
            }
        }
    }

    /** The client sends nothing more. */
    void end() {
        hasEnded = true;
    }

    /** Records how many of the received bytes the call's service has not read yet. */
    void unread(int bytes) {
        long now = Math.min(heldBytes, Math.max(bytes, prefixRead + bodyRead));
        heldFrames = now == 0 ? 0 : Math.ceilDiv(heldFrames * now, heldBytes);
        heldBytes = now;
    }

    /** The whole size of a large request that has begun, so that one which is let in can be read to its end. */
    long largeBytes() {
        boolean isLarge =
                prefixRead == PREFIX_BYTES && size > ORDINARY_BYTES_MAX && size <= GrpcTransport.MESSAGE_BYTES_MAX;
        return isLarge ? size : 0;
    }

    /** All other memory that the call's requests hold. */
    long ordinaryBytes() {
        return (largeBytes() > 0 ? 0 : heldBytes) + heldFrames * FRAME_COST_BYTES;
    }

    /** Returns true while the call's first request, or the rest of a partly received later one, has yet to arrive. */
    boolean isIncomplete() {
        return !hasEnded && (!hasWholeRequest || prefixRead > 0);
    }

    /**
     * Returns for how many ticks the broker has been waiting for the same request. A tick does not count while bytes
     * are unread, because flow control may then keep the client from sending.
     */
    int tick(int unreadBytes) {
        unread(unreadBytes);
        waitedTicks += isIncomplete() && unreadBytes == 0 ? 1 : 0;
        return waitedTicks;
    }
}
