package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.QueueKeyHasher;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;

/**
 * Encodes and decodes one page (a fixed offset range) of the persisted delivery state of a partition in a queue. A page
 * holds the state of each tracked unfinished record, such as its delivery attempts, but not which consumer holds the
 * record.
 *
 * <p>A queue that is ordered by key tracks only a few records of each key, and merely counts the rest. That count is
 * stored in the page in which the key's untracked records begin.
 */
final class QueueStatePageCodec {
    static final byte VERSION = 1;
    private static final byte[] FINISHED = {};
    private static final int HAS_KEY = 1;
    private static final int HAS_ATTEMPTS = 2;
    private static final int HAS_DUE_TIME = 4;
    private static final int IS_DYING = 8;
    private static final int RECORD_BYTES_MAX = 29;
    private static final int KEY_BYTES = 18;

    private QueueStatePageCodec() {}

    /** Encodes a page. The result is empty if nothing in it is unfinished. */
    static byte[] encode(long number, QueueRecordStateTracker unfinished) {
        OpenQueueRecordPage page = unfinished.records().page(number);
        Collection<QueueKeyBacklog> behind = unfinished.lanes().behindIn(number);
        if (page == null && behind.isEmpty()) {
            return FINISHED;
        }
        long[] open = page == null ? new long[OpenQueueRecordPage.WORDS] : page.open;
        int size = 1 + Long.BYTES * open.length + KEY_BYTES * behind.size();
        for (int slot = OpenQueueRecordPage.next(open, 0); slot >= 0; slot = OpenQueueRecordPage.next(open, slot + 1)) {
            OpenQueueRecord record = page.at(slot);
            size += RECORD_BYTES_MAX + (record.sequence == 0 ? 0 : 3 * record.reason.length());
        }
        ByteBuffer out = ByteBuffer.allocate(size);
        out.put(VERSION);
        for (long word : open) {
            out.putLong(word);
        }
        for (int slot = OpenQueueRecordPage.next(open, 0); slot >= 0; slot = OpenQueueRecordPage.next(open, slot + 1)) {
            write(page.at(slot), out);
        }
        for (QueueKeyBacklog lane : behind) {
            out.put((byte) OpenQueueRecordPage.slotOf(lane.behindFrom))
                    .putLong(lane.keyHash)
                    .putLong(lane.behindCount)
                    .put((byte) (lane.isCut ? 1 : 0));
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private static void write(OpenQueueRecord record, ByteBuffer out) {
        int flags = (record.keyHash != QueueKeyHasher.UNKNOWN ? HAS_KEY : 0)
                | (record.attempts != 0 ? HAS_ATTEMPTS : 0)
                | (record.dueMs != 0 ? HAS_DUE_TIME : 0)
                | (record.sequence != 0 ? IS_DYING : 0);
        out.put((byte) flags);
        if ((flags & HAS_KEY) != 0) {
            out.putLong(record.keyHash);
        }
        if ((flags & HAS_ATTEMPTS) != 0) {
            out.putShort(record.attempts);
        }
        if ((flags & HAS_DUE_TIME) != 0) {
            out.putLong(record.dueMs);
        }
        if ((flags & IS_DYING) != 0) {
            byte[] reason = record.reason.getBytes(StandardCharsets.UTF_8);
            out.putLong(record.sequence).putShort((short) reason.length).put(reason);
        }
    }

    static void decode(long number, ByteBuffer in, QueueRecordStateTracker into) {
        checkVersion(in);
        long base = number * OpenQueueRecordPage.OFFSETS;
        long[] open = new long[OpenQueueRecordPage.WORDS];
        Arrays.setAll(open, word -> in.getLong());
        for (int slot = OpenQueueRecordPage.next(open, 0); slot >= 0; slot = OpenQueueRecordPage.next(open, slot + 1)) {
            into.admit(read(base + slot, in));
        }
        while (in.hasRemaining()) {
            long from = base + Byte.toUnsignedInt(in.get());
            QueueKeyBacklog lane = into.lanes().laneOf(in.getLong());
            into.lanes().reposition(lane, from, from);
            into.lanes().count(lane, in.getLong());
            lane.isCut = in.get() != 0;
        }
    }

    private static OpenQueueRecord read(long offset, ByteBuffer in) {
        int flags = in.get();
        OpenQueueRecord record =
                new OpenQueueRecord(offset, (flags & HAS_KEY) != 0 ? in.getLong() : QueueKeyHasher.UNKNOWN);
        record.attempts = (flags & HAS_ATTEMPTS) != 0 ? in.getShort() : 0;
        record.dueMs = (flags & HAS_DUE_TIME) != 0 ? in.getLong() : 0;
        if ((flags & IS_DYING) != 0) {
            record.sequence = in.getLong();
            byte[] reason = new byte[Short.toUnsignedInt(in.getShort())];
            in.get(reason);
            record.reason = new String(reason, StandardCharsets.UTF_8);
        }
        return record;
    }

    static void checkVersion(ByteBuffer in) {
        byte version = in.get();
        if (version != VERSION) {
            throw new IllegalArgumentException("it has format version " + version + " instead of " + VERSION);
        }
    }
}
