package io.lograft.broker.remote.store;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A blocking interface to an object store: a bucket, or the part of one below a prefix. Keys are relative to that
 * prefix, and separated by slashes. Calls have a timeout, and are not retried. Thread-safe.
 */
public interface ObjectStore extends AutoCloseable {
    /** The most keys that one call lists or deletes. */
    int KEYS_MAX = 1_000;

    /** An object in a listing. */
    record Listed(String key, long sizeBytes) {}

    /**
     * Writes the remaining bytes of the parts as one object, durably, and whole or not at all. Leaves the buffers as
     * they are. After a failure the object may exist, or appear later.
     */
    void put(String key, List<ByteBuffer> parts) throws ObjectStoreException;

    /** Reads a whole object. */
    byte[] get(String key) throws ObjectStoreException;

    /** A range of at least one byte. The result is shorter, or empty, if the object ends before the range does. */
    byte[] get(String key, long position, int sizeBytes) throws ObjectStoreException;

    /**
     * The first objects whose keys begin with the prefix and sort after a key, ascending. A list of fewer than {@link #KEYS_MAX}
     * is the end. A listing that continues another may lack the objects that were stored since the first one began.
     *
     * @param prefix empty, or ends with a slash
     * @param afterKey empty to begin with the first
     */
    List<Listed> list(String prefix, String afterKey) throws ObjectStoreException;

    /** Deletes up to {@link #KEYS_MAX} objects. A missing one is no failure. After a failure any of them may be left. */
    void delete(List<String> keys) throws ObjectStoreException;

    @Override
    default void close() {}
}
