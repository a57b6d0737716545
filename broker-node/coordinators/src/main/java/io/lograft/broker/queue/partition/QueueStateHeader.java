package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.QueueScanSettings;
import io.lograft.model.Isolation;
import java.nio.ByteBuffer;

/**
 * The header of the state that a queue persists for one partition: how far it has read the log, its settings and its
 * counters. The state of the unfinished records is stored separately, in pages.
 *
 * @param next how far the log was scanned
 * @param lastEpoch the leader epoch of the last batch that was scanned, or -1
 * @param lastSequence the last sequence number used for dead letters
 * @param deadLetterPartition the partition of the dead-letter topic to write to, or -1
 */
public record QueueStateHeader(
        long next,
        int lastEpoch,
        QueueScanSettings rules,
        long lastSequence,
        long deadCount,
        long expiredCount,
        int deadLetterPartition) {
    private static final int SIZE_BYTES = 42;
    private static final int ORDERED = 1;
    private static final int DELAYS = 2;
    private static final int COMMITTED = 4;
    private static final int ANY_TIME = 8;

    /** Returns the header of a queue that begins at this offset. */
    public static QueueStateHeader at(long offset, int lastEpoch, QueueScanSettings rules) {
        return new QueueStateHeader(offset, lastEpoch, rules, 0, 0, 0, -1);
    }

    public byte[] encode() {
        int flags = (rules.isOrdered() ? ORDERED : 0)
                | (rules.hasDelays() ? DELAYS : 0)
                | (rules.isolation() == Isolation.COMMITTED ? COMMITTED : 0)
                | (rules.readsAnyTime() ? ANY_TIME : 0);
        return ByteBuffer.allocate(SIZE_BYTES)
                .put(QueueStatePageCodec.VERSION)
                .put((byte) flags)
                .putLong(next)
                .putInt(lastEpoch)
                .putLong(lastSequence)
                .putLong(deadCount)
                .putLong(expiredCount)
                .putInt(deadLetterPartition)
                .array();
    }

    /** Throws IllegalArgumentException or BufferUnderflowException for bytes that this version did not write. */
    public static QueueStateHeader decode(ByteBuffer bytes) {
        QueueStatePageCodec.checkVersion(bytes);
        int flags = bytes.get();
        QueueScanSettings rules = new QueueScanSettings(
                (flags & ORDERED) != 0,
                (flags & DELAYS) != 0,
                (flags & COMMITTED) != 0 ? Isolation.COMMITTED : Isolation.UNCOMMITTED,
                (flags & ANY_TIME) != 0);
        return new QueueStateHeader(
                bytes.getLong(),
                bytes.getInt(),
                rules,
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getInt());
    }
}
