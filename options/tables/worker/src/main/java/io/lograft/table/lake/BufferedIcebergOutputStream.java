package io.lograft.table.lake;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.io.PositionOutputStream;

/**
 * An Iceberg output stream that buffers a file in memory, and stores it on close. A file that is never closed leaves
 * nothing behind.
 */
final class BufferedIcebergOutputStream extends PositionOutputStream {
    private static final int PART_BYTES = 64 << 10;

    private final TableFileStore store;
    private final String url;
    private final List<ByteBuffer> parts = new ArrayList<>();
    private long position;
    private boolean isClosed;
    private IOException failure;

    BufferedIcebergOutputStream(TableFileStore store, String url) {
        this.store = store;
        this.url = url;
    }

    @Override
    public long getPos() {
        return position;
    }

    @Override
    public void write(int value) {
        room().put((byte) value);
        position++;
    }

    @Override
    public void write(byte[] bytes, int from, int size) {
        for (int done = 0; done < size; ) {
            ByteBuffer part = room();
            int count = Math.min(size - done, part.remaining());
            part.put(bytes, from + done, count);
            done += count;
        }
        position += size;
    }

    private ByteBuffer room() {
        if (parts.isEmpty() || !parts.getLast().hasRemaining()) {
            parts.add(ByteBuffer.allocate(PART_BYTES));
        }
        return parts.getLast();
    }

    /** A failure is thrown by each call, in case a library ignores that of the first. */
    @Override
    public void close() throws IOException {
        if (!isClosed) {
            isClosed = true;
            try {
                store.write(url, parts.stream().map(ByteBuffer::flip).toList());
            } catch (IOException failed) {
                failure = failed;
            }
            parts.clear();
        }
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure);
        }
    }
}
