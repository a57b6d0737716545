package io.lograft.broker.remote.store;

import io.lograft.broker.remote.store.ObjectStore.Listed;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Refuses to use a bucket or prefix that has no trace of the cluster's uploads, as with a mistyped {@code
 * remote.storage.url}. Records that were uploaded there would leave the disks, and be missing once the URL is right again.
 * The guard ends with the first trace that it finds. {@link DirectoryStoreMountCheck} does the same for a directory.
 * Thread-safe.
 */
public final class WrongBucketGuard implements ObjectStore {
    /** Limits the requests for each refused one. */
    private static final int PROBES_MAX = 3;

    private final ObjectStore store;
    private final Supplier<Stream<String>> manifestKeys;
    private final Supplier<String> leasePrefix;
    private volatile boolean isConfirmed;

    /**
     * Guards a store.
     *
     * @param manifestKeys those that the newest metadata name, without any that are being deleted
     * @param leasePrefix where the cluster keeps its lease, which outlasts the objects of any topic
     */
    public WrongBucketGuard(ObjectStore store, Supplier<Stream<String>> manifestKeys, Supplier<String> leasePrefix) {
        this.store = store;
        this.manifestKeys = manifestKeys;
        this.leasePrefix = leasePrefix;
    }

    private ObjectStore confirmed() throws ObjectStoreException {
        List<String> folders = isConfirmed
                ? List.of()
                : manifestKeys
                        .get()
                        .limit(PROBES_MAX)
                        .map(key -> key.substring(0, key.lastIndexOf('/') + 1))
                        .toList();
        if (folders.isEmpty()) {
            return store;
        }
        for (String prefix :
                Stream.concat(Stream.of(leasePrefix.get()), folders.stream()).toList()) {
            if (!store.list(prefix, "").isEmpty()) {
                isConfirmed = true;
                return store;
            }
        }
        throw new ObjectStoreException(
                ObjectStoreException.Kind.UNAVAILABLE,
                "the place that remote.storage.url names lacks this cluster's uploaded records; correct the URL. If they"
                        + " are lost for good, create any object there below " + folders.getFirst());
    }

    @Override
    public void put(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        confirmed().put(key, parts);
    }

    @Override
    public byte[] get(String key) throws ObjectStoreException {
        return confirmed().get(key);
    }

    @Override
    public byte[] get(String key, long position, int sizeBytes) throws ObjectStoreException {
        return confirmed().get(key, position, sizeBytes);
    }

    @Override
    public List<Listed> list(String prefix, String afterKey) throws ObjectStoreException {
        return confirmed().list(prefix, afterKey);
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        confirmed().delete(keys);
    }

    @Override
    public void close() {
        store.close();
    }
}
