package io.lograft.broker.remote.s3;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/** An input stream over the remaining bytes of several buffers. It neither copies them nor changes their positions. */
final class ByteBufferListInputStream extends InputStream {
    private final Iterator<ByteBuffer> rest;
    private ByteBuffer current = ByteBuffer.allocate(0);

    ByteBufferListInputStream(List<ByteBuffer> parts) {
        rest = parts.iterator();
    }

    @Override
    public int read() {
        return hasMore() ? Byte.toUnsignedInt(current.get()) : -1;
    }

    @Override
    public int read(byte[] target, int position, int sizeBytes) {
        int count = 0;
        while (count < sizeBytes && hasMore()) {
            int piece = Math.min(sizeBytes - count, current.remaining());
            current.get(target, position + count, piece);
            count += piece;
        }
        return count == 0 && sizeBytes > 0 ? -1 : count;
    }

    private boolean hasMore() {
        while (!current.hasRemaining() && rest.hasNext()) {
            current = rest.next().duplicate();
        }
        return current.hasRemaining();
    }
}
