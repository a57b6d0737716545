package io.lograft.table.lake;

import java.io.EOFException;
import java.io.IOException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;

/**
 * A data file that is read in parts. So a search downloads only the columns that it needs, and a large file that
 * another program has written does not have to fit into the heap.
 */
record RangedInputFile(TableFileStore store, String location, long sizeBytes) implements InputFile {
    /** The least that one request reads. It covers a small file, or the footer of a large one. */
    private static final int PART_BYTES_MIN = 512 << 10;

    @Override
    public long getLength() {
        return sizeBytes;
    }

    /** A manifest names the file. If it is missing all the same, reading says so. */
    @Override
    public boolean exists() {
        return true;
    }

    @Override
    public SeekableInputStream newStream() {
        return new PartStream();
    }

    private final class PartStream extends SeekableInputStream {
        private long position;
        private long partStart;
        private byte[] part = new byte[0];

        @Override
        public long getPos() {
            return position;
        }

        @Override
        public void seek(long next) {
            position = next;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int from, int size) throws IOException {
            if (size == 0 || position >= sizeBytes) {
                return size == 0 ? 0 : -1;
            }
            if (position < partStart || position >= partStart + part.length) {
                load((int) Math.min(Math.max(size, PART_BYTES_MIN), sizeBytes));
            }
            int count = (int) Math.min(size, partStart + part.length - position);
            System.arraycopy(part, (int) (position - partStart), bytes, from, count);
            position += count;
            return count;
        }

        private void load(int size) throws IOException {
            long start = Math.min(position, sizeBytes - size);
            byte[] loaded = store.read(location, start, size)
                    .orElseThrow(() -> new NotFoundException("the table's file %s is missing", location));
            if (loaded.length < size) {
                throw new EOFException("the table's file " + location + " is shorter than its " + sizeBytes + " bytes");
            }
            partStart = start;
            part = loaded;
        }
    }
}
