package io.lograft.broker.remote.inspect;

import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.proto.v1.StorageProblem;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Verifies one partition's objects in remote storage from a given offset, until the {@link BucketVerificationCallState}
 * reaches its limit of time or findings. Blocking; not thread-safe.
 *
 * <p>The partition's leader may delete an object during the verification. So a missing object is a problem only if the
 * latest metadata still refers to it. Otherwise the verification continues with the partition's newer manifest (its
 * list of objects).
 */
final class RemotePartitionVerifier {
    /** The chunks that are in memory at a time. */
    private static final int WINDOW_CHUNKS = 8;

    /** The footers that a quick verification downloads at a time. */
    private static final int WINDOW_FOOTERS = 16;

    private final BucketVerificationCallState step;
    private final AsyncObjectStore store;
    private final String topic;
    private final long endOffset;

    /** The keys that were missing before {@link #pointer} was confirmed. */
    private final Set<String> missedEarlier = new HashSet<>();

    /** The footers that are requested and not verified yet, by the keys of their objects. */
    private final Map<String, CompletableFuture<byte[]>> footers = new HashMap<>();

    private Optional<RemoteLogRecord> pointer;
    private long offset;

    /** Verifies the offsets from {@code offset} to below {@code endOffset}, and leaves out what is uploaded later. */
    RemotePartitionVerifier(
            BucketVerificationCallState step, String topic, RemoteLogRecord pointer, long offset, long endOffset) {
        this.step = step;
        this.store = step.store();
        this.topic = topic;
        this.pointer = Optional.of(pointer);
        this.offset = offset;
        this.endOffset = endOffset;
    }

    /** Returns the offset at which to continue. Throws only if the store or the controller is unavailable. */
    long run() throws ObjectStoreException {
        Optional<RemoteLogRecord> tried = Optional.empty();
        while (pointer.isPresent() && !pointer.equals(tried)) {
            tried = pointer;
            footers.clear();
            verifyManifest(pointer.get());
        }
        return pointer.isPresent() ? offset : endOffset;
    }

    private void verifyManifest(RemoteLogRecord current) throws ObjectStoreException {
        RemoteManifest manifest;
        try {
            manifest =
                    ObjectStoreRequestAwaiter.await(new RemoteObjectDownloader(store).manifest(current.manifestKey()));
            RemoteManifestValidator.check(current, manifest);
        } catch (ObjectStoreException failure) {
            report(failure, current.manifestKey(), current.extent().startOffset(), endOffset);
            return;
        }
        if (verifyEntries(manifest.referencedEntries())) {
            offset = endOffset;
        }
    }

    /**
     * Verifies the manifest entries in the remaining offset range. Returns false if it stopped early, because the
     * current verification step is over or the manifest is out of date.
     */
    private boolean verifyEntries(List<RemoteObject> entries) throws ObjectStoreException {
        List<RemoteObject> remaining =
                entries.stream().filter(entry -> entry.nextOffset() > offset).toList();
        for (int at = 0; at < remaining.size() && offset < endOffset; at++) {
            if (step.isOver()) {
                return false;
            }
            requestFooters(remaining.subList(at, remaining.size()));
            if (!verifyEntry(remaining.get(at))) {
                return false;
            }
        }
        return true;
    }

    /** Requests the footer of the first entry, and in a quick verification also those of the objects after it. */
    private void requestFooters(List<RemoteObject> entries) {
        entries.stream()
                .limit(step.isQuick() ? WINDOW_FOOTERS : 1)
                .takeWhile(entry -> !entry.isPage())
                .filter(object -> !footers.containsKey(object.key()))
                .forEach(object -> footers.put(object.key(), new RemoteObjectVerifier(store, object).requestFooter()));
    }

    private boolean verifyEntry(RemoteObject entry) throws ObjectStoreException {
        try {
            return entry.isPage() ? verifyPage(entry) : verifyObject(entry);
        } catch (ObjectStoreException failure) {
            return report(failure, entry.key(), entry.baseOffset(), entry.nextOffset());
        }
    }

    private boolean verifyPage(RemoteObject page) throws ObjectStoreException {
        List<RemoteObject> objects = ObjectStoreRequestAwaiter.await(new RemoteObjectDownloader(store).page(page));
        RemoteManifestValidator.checkPage(page, objects);
        return verifyEntries(objects);
    }

    private boolean verifyObject(RemoteObject object) throws ObjectStoreException {
        RemoteObjectVerifier verifier = new RemoteObjectVerifier(store, object);
        RemoteObjectIndex index = verifier.footer(footers.remove(object.key()));
        int count = step.isQuick() ? 0 : index.chunks().size();
        for (int at = index.chunkOf(offset); at < count; at += WINDOW_CHUNKS) {
            List<RemoteObjectIndex.Chunk> window = index.chunks().subList(at, Math.min(count, at + WINDOW_CHUNKS));
            verifier.batches(window);
            advanceTo(window.getLast().nextOffset());
            if (offset < object.nextOffset() && step.isOver()) {
                return false;
            }
        }
        advanceTo(object.nextOffset());
        step.verified(object);
        return true;
    }

    /** Reports a problem, and skips its offsets. False if there is a newer manifest to try first. */
    private boolean report(ObjectStoreException failure, String key, long baseOffset, long nextOffset)
            throws ObjectStoreException {
        if (failure.kind() == ObjectStoreException.Kind.UNAVAILABLE) {
            throw failure;
        }
        RemoteLogRecord used = pointer.orElseThrow();
        if (failure.kind() == ObjectStoreException.Kind.MISSING && missedEarlier.add(key)) {
            pointer = BucketVerifierMetadataView.pointer(step.metadata().confirmed(), used.id());
            if (!pointer.equals(Optional.of(used))) {
                return false;
            }
        }
        step.found(StorageProblem.newBuilder()
                .setTopic(topic)
                .setPartition(used.id().partition())
                .setBaseOffset(baseOffset)
                .setNextOffset(nextOffset)
                .setKey(key)
                .setMessage(failure.getMessage())
                .build());
        advanceTo(nextOffset);
        return true;
    }

    private void advanceTo(long nextOffset) {
        offset = Math.max(offset, nextOffset);
        step.advanced();
    }
}
