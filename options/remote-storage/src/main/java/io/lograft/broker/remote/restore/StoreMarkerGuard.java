package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.BucketLeaseKey;
import io.lograft.broker.remote.store.DirectoryObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord.StoreMarkerRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets a broker use a store only after it has found the <i>marker</i> there, an object that the metadata names. That
 * exposes a mistyped URL, a directory that the brokers do not share, and a disk that is not mounted. Records that were
 * uploaded there would leave the disks, and be missing for every other broker.
 *
 * <p>The first broker that writes creates the marker. Until then, the uploads that the metadata names stand in for it.
 * Without uploads, a directory must not be empty if an earlier version has seen backups there.
 * Thread-safe.
 */
public final class StoreMarkerGuard implements ObjectStore {
    /** Limits the requests for each refused one. */
    private static final int FOLDERS_MAX = 3;

    private final ObjectStore store;
    private final User user;
    private final Supplier<ClusterImage> metadata;
    private final MetadataCommandSubmitter controller;
    private final UUID ownMarker = UUID.randomUUID();

    /** The key or folder that need not be looked up again. It stays empty for a directory, which can be unmounted. */
    private volatile String found = "";

    /**
     * The broker that uses the store.
     *
     * @param url its {@code remote.storage.url}
     * @param hasSeenBackups 0.8.0 or earlier has recorded on this broker that the store was in use
     */
    public record User(BrokerId broker, String url, boolean hasSeenBackups) {}

    public StoreMarkerGuard(
            ObjectStore store, User user, Supplier<ClusterImage> metadata, MetadataCommandSubmitter controller) {
        this.store = store;
        this.user = user;
        this.metadata = metadata;
        this.controller = controller;
    }

    static String prefix(String clusterId) {
        return clusterId + "/marker/";
    }

    @Override
    public void put(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        if (needsMarker()) {
            createMarker();
        }
        check();
        store.put(key, parts);
        // The disk may have been unmounted during the write.
        check();
    }

    private boolean needsMarker() {
        ClusterImage image = metadata.get();
        return image.supports(Feature.STORE_MARKER)
                && image.storeMarkerFor(user.broker(), user.url()).isEmpty();
    }

    private synchronized void createMarker() {
        if (!needsMarker()) {
            return;
        }
        check();
        String key = prefix(metadata.get().clusterId()) + ownMarker;
        store.put(key, List.of(ByteBuffer.allocate(1)));
        MetadataCommandReply reply = controller
                .submit(new MetadataCommand.NameStoreMarker(new StoreMarkerRecord(key, user.url(), user.broker())))
                .join();
        if (!reply.isOk() || needsMarker()) {
            throw unavailable("the metadata does not name the marker of remote storage yet: " + reply.message());
        }
    }

    private void check() {
        ClusterImage image = metadata.get();
        image.storeMarkerFor(user.broker(), user.url())
                .ifPresentOrElse(this::requireMarker, () -> requireUploads(image));
    }

    private void requireMarker(StoreMarkerRecord marker) {
        if (found.equals(marker.objectKey())) {
            return;
        }
        try {
            store.get(marker.objectKey());
        } catch (ObjectStoreException failed) {
            throw failed.kind() == ObjectStoreException.Kind.MISSING
                    ? notOurs(
                            "the marker that broker " + marker.writer() + " has written to " + marker.url(),
                            "the object " + marker.objectKey())
                    : failed;
        }
        remember(marker.objectKey());
    }

    /** The folders of a topic that is being purged are gone before its pointers. The lease outlasts every topic. */
    private void requireUploads(ClusterImage image) {
        String leases = BucketLeaseKey.prefix(image.clusterId());
        if (found.equals(leases)) {
            return;
        }
        List<String> folders = image.remote().logs().stream()
                .filter(log -> log.hasManifest()
                        && (image.topic(log.id().topic()).isPresent()
                                || image.remote().isRestorable(log.id().topic())))
                .limit(FOLDERS_MAX)
                .map(log -> log.manifestKey().substring(0, log.manifestKey().lastIndexOf('/') + 1))
                .toList();
        if (folders.isEmpty()) {
            if (user.hasSeenBackups() && store.list("", "").isEmpty()) {
                throw notOurs("the backups that this broker has seen there", "any file");
            }
            return;
        }
        if (Stream.concat(Stream.of(leases), folders.stream())
                .allMatch(folder -> store.list(folder, "").isEmpty())) {
            throw notOurs("its uploaded records", "any object below " + folders.getFirst());
        }
        remember(leases);
    }

    private void remember(String trace) {
        found = store instanceof DirectoryObjectStore ? "" : trace;
    }

    private ObjectStoreException notOurs(String missing, String substitute) {
        return unavailable(user.url() + " is not this cluster's remote storage, because it lacks " + missing
                + "; give all brokers the same store in remote.storage.url, and mount its disk. After a change of the URL,"
                + " run lograft storage check. If that store is lost for good, create " + substitute
                + " in the new one");
    }

    private static ObjectStoreException unavailable(String message) {
        return new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, message);
    }

    @Override
    public byte[] get(String key) throws ObjectStoreException {
        return read(() -> store.get(key));
    }

    @Override
    public byte[] get(String key, long position, int sizeBytes) throws ObjectStoreException {
        return read(() -> store.get(key, position, sizeBytes));
    }

    /** An object that another store lacks must not be taken for lost. */
    private byte[] read(Supplier<byte[]> request) {
        try {
            return request.get();
        } catch (ObjectStoreException failed) {
            if (failed.kind() == ObjectStoreException.Kind.MISSING) {
                check();
            }
            throw failed;
        }
    }

    @Override
    public List<Listed> list(String prefix, String afterKey) throws ObjectStoreException {
        check();
        return store.list(prefix, afterKey);
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        check();
        store.delete(keys);
    }

    @Override
    public void close() {
        store.close();
    }
}
