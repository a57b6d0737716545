package io.lograft.broker.sim.damage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** A batch with a valid checksum at a position in a file. It is found without the broker's code, by trying every position. */
record StoredBatch(int position, ByteBuffer bytes) {
    private static final int LENGTH = 8;
    private static final int EPOCH = 12;
    private static final int MAGIC = 16;
    private static final int CRC = 17;
    private static final int ATTRIBUTES = 21;
    private static final int LAST_OFFSET_DELTA = 23;
    static final int HEADER_BYTES = 61;

    static List<StoredBatch> findAll(byte[] file) {
        List<StoredBatch> found = new ArrayList<>();
        ByteBuffer bytes = ByteBuffer.wrap(file);
        int at = 0;
        while (at + HEADER_BYTES <= file.length) {
            int size = EPOCH + bytes.getInt(at + LENGTH);
            if (file[at + MAGIC] == 2
                    && size >= HEADER_BYTES
                    && size <= file.length - at
                    && hasValidChecksum(bytes.slice(at, size))) {
                found.add(new StoredBatch(at, bytes.slice(at, size)));
                at += size;
            } else {
                at++;
            }
        }
        return found;
    }

    private static boolean hasValidChecksum(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate().position(ATTRIBUTES));
        return (int) crc.getValue() == batch.getInt(CRC);
    }

    long baseOffset() {
        return bytes.getLong(0);
    }

    long nextOffset() {
        return baseOffset() + bytes.getInt(LAST_OFFSET_DELTA) + 1;
    }

    int endPosition() {
        return position + bytes.limit();
    }

    /** Returns true if this batch has another leader epoch in a changed version of its file. */
    boolean hasOtherEpochIn(byte[] file) {
        return endPosition() <= file.length && ByteBuffer.wrap(file).getInt(position + EPOCH) != bytes.getInt(EPOCH);
    }
}
