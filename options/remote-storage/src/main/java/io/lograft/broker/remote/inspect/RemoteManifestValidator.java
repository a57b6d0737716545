package io.lograft.broker.remote.inspect;

import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import java.util.List;

/**
 * Validates a manifest, the list of a partition's objects in remote storage. The manifest must agree with the cluster
 * metadata's description of it. Parts of the list may be stored separately as pages, and each page must agree with its
 * entry in the manifest. Each method throws at the first inconsistency. Does no I/O.
 */
final class RemoteManifestValidator {
    private RemoteManifestValidator() {}

    static void check(RemoteLogRecord pointer, RemoteManifest manifest) throws ObjectStoreException {
        String key = pointer.manifestKey();
        RemoteExtent extent = pointer.extent();
        if (!manifest.pointer(key).equals(pointer)) {
            throw ObjectStoreException.damaged(
                    key, "it describes " + summary(manifest.pointer(key)) + ", but the metadata " + summary(pointer));
        }
        List<RemoteObject> entries = manifest.entries();
        long first =
                entries.isEmpty() ? extent.startOffset() : entries.getFirst().baseOffset();
        checkContinuous(key, entries, Math.min(first, extent.startOffset()), extent.endOffset());
        long sizeBytes = entries.stream().mapToLong(RemoteObject::sizeBytes).sum();
        if (sizeBytes != extent.sizeBytes()) {
            throw ObjectStoreException.damaged(
                    key, "its entries have " + sizeBytes + " bytes, not " + extent.sizeBytes());
        }
    }

    private static String summary(RemoteLogRecord pointer) {
        RemoteExtent extent = pointer.extent();
        return "generation " + pointer.generation() + " of " + pointer.id() + ", from offset " + extent.startOffset()
                + " to " + extent.endOffset();
    }

    static void checkPage(RemoteObject entry, List<RemoteObject> objects) throws ObjectStoreException {
        checkContinuous(entry.key(), objects, entry.baseOffset(), entry.nextOffset());
        if (objects.isEmpty() || !RemoteObject.page(entry.key(), objects).equals(entry)) {
            throw ObjectStoreException.damaged(entry.key(), "its objects do not add up to its entry in the manifest");
        }
    }

    private static void checkContinuous(String key, List<RemoteObject> entries, long start, long end)
            throws ObjectStoreException {
        long expected = start;
        for (RemoteObject entry : entries) {
            checkMeets(key, expected, entry.baseOffset());
            expected = entry.nextOffset();
        }
        checkMeets(key, expected, end);
    }

    private static void checkMeets(String key, long end, long next) throws ObjectStoreException {
        if (end < next) {
            throw ObjectStoreException.damaged(key, "it lists no object for the offsets " + end + " to " + (next - 1));
        }
        if (end > next) {
            throw ObjectStoreException.damaged(key, "its entries overlap at the offsets " + next + " to " + (end - 1));
        }
    }
}
