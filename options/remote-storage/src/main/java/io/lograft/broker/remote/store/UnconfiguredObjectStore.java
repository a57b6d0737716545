package io.lograft.broker.remote.store;

import java.nio.ByteBuffer;
import java.util.List;

/** A placeholder for a broker that has no object store. Every call fails with the reason. */
public record UnconfiguredObjectStore(String reason) implements ObjectStore {
    @Override
    public void put(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        throw failure();
    }

    @Override
    public byte[] get(String key) throws ObjectStoreException {
        throw failure();
    }

    @Override
    public byte[] get(String key, long position, int sizeBytes) throws ObjectStoreException {
        throw failure();
    }

    @Override
    public List<Listed> list(String prefix, String afterKey) throws ObjectStoreException {
        throw failure();
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        throw failure();
    }

    private ObjectStoreException failure() {
        return new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, reason);
    }
}
