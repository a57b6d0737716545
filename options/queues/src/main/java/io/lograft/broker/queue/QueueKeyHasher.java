package io.lograft.broker.queue;

import java.nio.ByteBuffer;

/**
 * Hashes record keys with 64-bit FNV-1a, for a queue's per-key ordering. The hashes are persisted, so they must match
 * on every broker and in every version. Keys that collide count as one key, which preserves the order of both.
 */
public final class QueueKeyHasher {
    /** Stands for the key of a record that was not decoded. */
    public static final long UNKNOWN = 0;

    public static final long NO_KEY = 1;

    private QueueKeyHasher() {}

    static long of(byte[] bytes, int position, int size) {
        long hash = 0xcbf29ce484222325L;
        for (int i = position; i < position + size; i++) {
            hash = (hash ^ (bytes[i] & 0xff)) * 0x100000001b3L;
        }
        return isKey(hash) ? hash : hash + 2;
    }

    public static long of(ByteBuffer key) {
        byte[] bytes = new byte[key.remaining()];
        key.duplicate().get(bytes);
        return of(bytes, 0, bytes.length);
    }

    public static boolean isKey(long hash) {
        return hash != UNKNOWN && hash != NO_KEY;
    }
}
