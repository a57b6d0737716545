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
 * @param hasOwnProgress true if a worker or an operator of this cluster has changed the state, so that no mirror replaces it
 */
public record QueueStateHeader(
        long next,
        int lastEpoch,
        QueueScanSettings rules,
        long lastSequence,
        long deadCount,
        long expiredCount,
        int deadLetterPartition,
        boolean hasOwnProgress) {
    private static final int SIZE_BYTES = 42;
    private static final int ORDERED = 1;
    private static final int DELAYS = 2;
    private static final int COMMITTED = 4;
    private static final int ANY_TIME = 8;
    private static final int OWN_PROGRESS = 16;

    /** Returns the header of a queue that begins at this offset. */
    public static QueueStateHeader at(long offset, int lastEpoch, QueueScanSettings rules) {
        return new QueueStateHeader(offset, lastEpoch, rules, 0, 0, 0, -1, false);
    }

    /** Returns this header with the mark of its own progress, or without it. */
    public QueueStateHeader withOwnProgress(boolean isOwn) {
        return new QueueStateHeader(
                next, lastEpoch, rules, lastSequence, deadCount, expiredCount, deadLetterPartition, isOwn);
    }

    public byte[] encode() {
        int flags = (rules.isOrdered() ? ORDERED : 0)
                | (rules.hasDelays() ? DELAYS : 0)
                | (rules.isolation() == Isolation.COMMITTED ? COMMITTED : 0)
                | (rules.readsAnyTime() ? ANY_TIME : 0)
                | (hasOwnProgress ? OWN_PROGRESS : 0);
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

    /** Returns true if these bytes, which may be empty, are a header with {@link #hasOwnProgress}. */
    public static boolean marksOwnProgress(ByteBuffer bytes) {
        return bytes.remaining() >= SIZE_BYTES && (bytes.get(bytes.position() + 1) & OWN_PROGRESS) != 0;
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
                bytes.getInt(),
                (flags & OWN_PROGRESS) != 0);
    }
}
