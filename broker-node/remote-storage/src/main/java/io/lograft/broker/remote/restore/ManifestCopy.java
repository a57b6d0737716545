package io.lograft.broker.remote.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.remote.format.Downloads;
import io.lograft.broker.remote.format.Manifest;
import io.lograft.broker.remote.format.ManifestCodec;
import io.lograft.broker.remote.format.RemoteKeys;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.broker.remote.store.StoreCalls;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Copies a restored partition's manifest and pages to this cluster's prefix, still referencing the source's objects.
 * That is needed because a running source deletes its manifest after each upload. One instance serves one restore, and
 * copies objects one at a time.
 */
final class ManifestCopy {
    private final RestoreContext context;
    private final LogFinder finder;
    private final AtomicReference<CompletableFuture<?>> lastCopy = new AtomicReference<>(completedFuture(null));

    ManifestCopy(RestoreContext context, LogFinder finder) {
        this.context = context;
        this.finder = finder;
    }

    /** The pointer to the copy; empty if the source has given up its objects since the plan was made. */
    CompletableFuture<Optional<RemoteLogRecord>> of(StoredLog planned) {
        String own = RemoteKeys.ofPartition(context.image().get().clusterId(), planned.id());
        RemoteKeys keys = new RemoteKeys(own, planned.leaderEpoch());
        return store().listAll(RemoteKeys.ofPartition(finder.saved().clusterId(), planned.id()))
                .thenCompose(listed -> finder.among(planned.id(), listed)
                        .thenCompose(found -> found.log()
                                .map(newest -> copy(newest, listed, keys).thenApply(Optional::of))
                                .orElseGet(() -> completedFuture(Optional.empty()))));
    }

    private CompletableFuture<RemoteLogRecord> copy(StoredLog log, List<Listed> listed, RemoteKeys keys) {
        CompletableFuture<Manifest> source = log.rebuilt()
                .map(CompletableFuture::completedFuture)
                .orElseGet(() ->
                        context.bucket().downloads().manifest(log.pointer().manifestKey()));
        return source.thenCompose(manifest -> Turns.each(manifest.entries(), 1, entry -> {
                    if (entry.isPage()) {
                        return copyPage(entry, keys);
                    }
                    return entry.equals(manifest.entries().getLast()) && mayBeUncommitted(log, manifest, listed)
                            ? copyObject(entry, keys)
                            : completedFuture(entry);
                })
                .thenCompose(entries -> {
                    Manifest copy = new Manifest(
                            manifest.id(),
                            manifest.generation(),
                            manifest.topic(),
                            manifest.extent(),
                            manifest.tombstonesNeededFrom(),
                            entries);
                    return put(keys, RemoteKeys.MANIFEST, copy.generation(), ManifestCodec.encode(copy))
                            .thenApply(copy::pointer);
                }));
    }

    /**
     * A source that comes back deletes the object of an upload that it has not committed. A manifest is swept only after
     * the next one is committed, so one that follows an earlier upload and stands alone was committed.
     */
    private boolean mayBeUncommitted(StoredLog log, Manifest manifest, List<Listed> listed) {
        boolean hasReplacedOthers = log.rebuilt().isEmpty()
                && manifest.entries().size() > 1
                && StoredManifests.ofKind(listed, RemoteKeys.MANIFEST).size() == 1;
        return !hasReplacedOthers
                && !log.pointer().equals(finder.saved().remote().log(log.id()));
    }

    /** An object is in memory as a whole, so the copies wait for each other. One that is lost keeps its entry. */
    private CompletableFuture<RemoteObject> copyObject(RemoteObject object, RemoteKeys keys) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        return lastCopy.getAndSet(over)
                .thenCompose(turn -> Downloads.unlessLost(store().get(object.key())))
                .thenCompose(bytes -> bytes.map(whole -> put(keys, RemoteKeys.OBJECT, object.baseOffset(), whole)
                                .thenApply(object::under))
                        .orElseGet(() -> completedFuture(object)))
                .whenComplete((copy, failure) -> over.complete(null));
    }

    /** A page that is lost keeps its entry, so that its readers get an error that names it. */
    private CompletableFuture<RemoteObject> copyPage(RemoteObject page, RemoteKeys keys) {
        return StoredManifests.objectsOf(context.bucket(), page)
                .thenCompose(found -> found.map(objects -> put(
                                        keys, RemoteKeys.PAGE, page.baseOffset(), ManifestCodec.encodePage(objects))
                                .thenApply(key -> RemoteObject.page(key, objects)))
                        .orElseGet(() -> completedFuture(page)));
    }

    private CompletableFuture<String> put(RemoteKeys keys, String kind, long number, byte[] bytes) {
        String key = keys.key(kind, number, context.random().getAsLong());
        return store().put(key, List.of(ByteBuffer.wrap(bytes))).thenApply(done -> key);
    }

    private StoreCalls store() {
        return context.bucket().store();
    }
}
