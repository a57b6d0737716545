package io.lograft.broker.remote.store;

import java.nio.ByteBuffer;
import java.util.List;

/** A placeholder for a broker that has no object store. Every call fails with the reason. */
public record AbsentStore(String reason) implements ObjectStore {
    @Override
    public void put(String key, List<ByteBuffer> parts) throws StoreException {
        throw failure();
    }

    @Override
    public byte[] get(String key) throws StoreException {
        throw failure();
    }

    @Override
    public byte[] get(String key, long position, int sizeBytes) throws StoreException {
        throw failure();
    }

    @Override
    public List<Listed> list(String prefix, String afterKey) throws StoreException {
        throw failure();
    }

    @Override
    public void delete(List<String> keys) throws StoreException {
        throw failure();
    }

    private StoreException failure() {
        return new StoreException(StoreException.Kind.UNAVAILABLE, reason);
    }
}
