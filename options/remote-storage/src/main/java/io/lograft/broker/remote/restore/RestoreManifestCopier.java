package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;
import static io.lograft.broker.remote.format.RemoteObjectDownloader.awaitUnlessLost;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteManifestCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Copies a restored partition's manifest (the list of its objects in remote storage), with a few of the sub-lists called
 * pages, to this cluster's key prefix. The copy still references the source cluster's objects and its other pages. It is
 * needed because a running source cluster deletes its previous manifest after each upload. One instance serves one
 * restore, and copies objects one at a time.
 */
final class RestoreManifestCopier {
    private static final int OLDEST_PAGES_COPIED = 7;

    private final RestoreContext context;
    private final RestorableRemoteLogFinder finder;
    private final HeldRecordRecovery heldRecords;
    private final TaskQueue objectCopies = Task.queue(1);

    RestoreManifestCopier(RestoreContext context, RestorableRemoteLogFinder finder, HeldRecordRecovery heldRecords) {
        this.context = context;
        this.finder = finder;
        this.heldRecords = heldRecords;
    }

    /** The pointer to the copy; empty if the source has given up its objects since the plan was made. */
    Optional<RemoteLogRecord> of(RestorableRemoteLog planned) {
        String own = RemoteObjectKeys.ofPartition(context.image().get().clusterId(), planned.id());
        RemoteObjectKeys keys = new RemoteObjectKeys(own, planned.leaderEpoch());
        return finder.manifests()
                .onePartition(
                        planned.id(),
                        selected -> finder.among(selected).log().map(newest -> copy(newest, selected.keys(), keys)));
    }

    private RemoteLogRecord copy(RestorableRemoteLog log, List<Listed> listed, RemoteObjectKeys keys) {
        RemoteManifest manifest = heldRecords.applyTo(log.manifest(context.bucket()));
        Set<RemoteObject> copied = entriesToCopy(log, manifest, listed);
        List<RemoteObject> entries = Task.each(
                manifest.entries(),
                Math.clamp(copied.size(), 1, RestoreBucketLister.PARTITION_REQUESTS_MAX),
                entry -> copied.contains(entry) ? copyEntry(entry, keys) : entry);
        RemoteManifest copy = new RemoteManifest(
                manifest.id(),
                manifest.generation(),
                manifest.topic(),
                manifest.extent(),
                manifest.tombstonesNeededFrom(),
                entries,
                HeldObjects.NONE);
        return copy.pointer(put(keys, RemoteObjectKeys.MANIFEST, copy.generation(), RemoteManifestCodec.encode(copy)));
    }

    /**
     * Returns the entries that a running source may delete before their records expire. It deletes a page once the objects
     * before it have expired, so the oldest pages go first. The newest page may be part of an uncommitted upload.
     */
    private Set<RemoteObject> entriesToCopy(RestorableRemoteLog log, RemoteManifest manifest, List<Listed> listed) {
        List<RemoteObject> pages =
                manifest.entries().stream().filter(RemoteObject::isPage).toList();
        Set<RemoteObject> copied = new HashSet<>(pages.subList(0, Math.min(OLDEST_PAGES_COPIED, pages.size())));
        if (!pages.isEmpty()) {
            copied.add(pages.getLast());
        }
        if (!manifest.entries().isEmpty() && mayBeUncommitted(log, manifest, listed)) {
            copied.add(manifest.entries().getLast());
        }
        return copied;
    }

    /**
     * A source that comes back deletes the object of an upload that it has not committed. A manifest is swept only after
     * the next one is committed, so one that follows an earlier upload and stands alone was committed.
     */
    private boolean mayBeUncommitted(RestorableRemoteLog log, RemoteManifest manifest, List<Listed> listed) {
        boolean hasReplacedOthers = log.rebuilt().isEmpty()
                && manifest.entries().size() > 1
                && RestoreManifestSelection.ofKind(listed, RemoteObjectKeys.MANIFEST)
                                .size()
                        == 1;
        return !hasReplacedOthers
                && !log.pointer().equals(finder.saved().remote().log(log.id()));
    }

    /** An object is in memory as a whole, so the copies of objects wait for each other. */
    private RemoteObject copyEntry(RemoteObject entry, RemoteObjectKeys keys) {
        return entry.isPage() ? copyPage(entry, keys) : await(objectCopies.supply(() -> copyObject(entry, keys)));
    }

    /** An object that is lost keeps its entry. */
    private RemoteObject copyObject(RemoteObject object, RemoteObjectKeys keys) {
        return awaitUnlessLost(store().get(object.key()))
                .map(bytes -> object.under(put(keys, RemoteObjectKeys.OBJECT, object.baseOffset(), bytes)))
                .orElse(object);
    }

    /** A page that is lost keeps its entry, so that its readers get an error that names it. */
    private RemoteObject copyPage(RemoteObject page, RemoteObjectKeys keys) {
        Optional<List<RemoteObject>> objects =
                awaitUnlessLost(context.bucket().downloads().page(page));
        if (objects.isEmpty()) {
            return page;
        }
        byte[] bytes = RemoteManifestCodec.encodePage(objects.get());
        return RemoteObject.page(put(keys, RemoteObjectKeys.PAGE, page.baseOffset(), bytes), objects.get());
    }

    private String put(RemoteObjectKeys keys, String kind, long number, byte[] bytes) {
        String key = keys.key(kind, number, context.random().getAsLong());
        await(store().put(key, List.of(ByteBuffer.wrap(bytes))));
        return key;
    }

    private AsyncObjectStore store() {
        return context.bucket().store();
    }
}
