package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.ScanRules;
import io.lograft.model.Isolation;
import java.nio.ByteBuffer;

/**
 * The header of a queue partition's persisted state: its scan position, settings and counters. The unfinished records
 * are stored in pages.
 *
 * @param next how far the log was scanned
 * @param lastEpoch the leader epoch of the last batch that was scanned, or -1
 * @param lastSequence of the dead letters
 * @param letterPartition the partition of their topic that dead letters are written to, or -1
 */
public record QueueHead(
        long next,
        int lastEpoch,
        ScanRules rules,
        long lastSequence,
        long deadCount,
        long expiredCount,
        int letterPartition) {
    private static final int SIZE_BYTES = 42;
    private static final int ORDERED = 1;
    private static final int DELAYS = 2;
    private static final int COMMITTED = 4;
    private static final int ANY_TIME = 8;

    /** Returns the header of a queue that begins at this offset. */
    public static QueueHead at(long offset, int lastEpoch, ScanRules rules) {
        return new QueueHead(offset, lastEpoch, rules, 0, 0, 0, -1);
    }

    public byte[] encode() {
        int flags = (rules.isOrdered() ? ORDERED : 0)
                | (rules.hasDelays() ? DELAYS : 0)
                | (rules.isolation() == Isolation.COMMITTED ? COMMITTED : 0)
                | (rules.readsAnyTime() ? ANY_TIME : 0);
        return ByteBuffer.allocate(SIZE_BYTES)
                .put(PageCodec.VERSION)
                .put((byte) flags)
                .putLong(next)
                .putInt(lastEpoch)
                .putLong(lastSequence)
                .putLong(deadCount)
                .putLong(expiredCount)
                .putInt(letterPartition)
                .array();
    }

    /** Throws IllegalArgumentException or BufferUnderflowException for bytes that this version did not write. */
    public static QueueHead decode(ByteBuffer bytes) {
        PageCodec.checkVersion(bytes);
        int flags = bytes.get();
        ScanRules rules = new ScanRules(
                (flags & ORDERED) != 0,
                (flags & DELAYS) != 0,
                (flags & COMMITTED) != 0 ? Isolation.COMMITTED : Isolation.UNCOMMITTED,
                (flags & ANY_TIME) != 0);
        return new QueueHead(
                bytes.getLong(),
                bytes.getInt(),
                rules,
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getInt());
    }
}
