package io.lograft.broker.remote.read;

import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.PartitionId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * A size-limited LRU cache of the lookup structures of remote storage: manifests (lists of a partition's objects),
 * manifest pages, and the index of each object. It finds the object that holds a given offset.
 * Thread-safe.
 */
final class RemoteIndexCache {
    private record CacheEntry(Object value, long sizeBytes) {}

    private final RemoteObjectDownloader downloader;
    private final long bytesMax;
    private final Consumer<RemoteObject> lostPages;
    private final LongConsumer freeRoom;

    /** Pages and indexes by their keys, and one manifest by each partition's id; the least recently used first. */
    private final Map<Object, CacheEntry> kept = new LinkedHashMap<>(16, 0.75f, true);

    private long usedBytes;

    /** A manifest with its key. */
    private record CachedManifest(String key, RemoteManifest manifest) {}

    private record Page(List<RemoteObject> objects) {}

    /** Creates a cache that reports its unused bytes to {@code freeRoom}, at once and after each change. */
    RemoteIndexCache(
            RemoteObjectDownloader downloader, long bytesMax, Consumer<RemoteObject> lostPages, LongConsumer freeRoom) {
        this.lostPages = lostPages;
        this.downloader = downloader;
        this.bytesMax = bytesMax;
        this.freeRoom = freeRoom;
        freeRoom.accept(bytesMax);
    }

    synchronized long usedBytes() {
        return usedBytes;
    }

    CompletableFuture<RemoteManifest> manifest(PartitionId partition, RemoteOffsetRange span) {
        return find(partition, CachedManifest.class)
                .filter(known -> known.key().equals(span.manifestKey()))
                .map(known -> CompletableFuture.completedFuture(known.manifest()))
                .orElseGet(() -> downloader.storedManifest(span.manifestKey()).thenApply(manifest -> {
                    keep(
                            partition,
                            new CachedManifest(span.manifestKey(), manifest),
                            (manifest.entries().size() + 4L) * MemoryPlan.MANIFEST_ENTRY_BYTES);
                    return manifest;
                }));
    }

    /** The manifest that was loaded last, which may be out of date. */
    Optional<RemoteManifest> lastManifest(PartitionId partition) {
        return find(partition, CachedManifest.class).map(CachedManifest::manifest);
    }

    /** The objects of a page, if it is loaded. */
    Optional<List<RemoteObject>> loadedPage(RemoteObject page) {
        return find(page.key(), Page.class).map(Page::objects);
    }

    /** The entries that a page lists, which may be pages too. An entry that is no page stands for itself. */
    CompletableFuture<List<RemoteObject>> objects(RemoteObject entry) {
        if (!entry.isPage()) {
            return CompletableFuture.completedFuture(List.of(entry));
        }
        return loadedPage(entry)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> download(entry).thenApply(objects -> keepPage(entry, objects)));
    }

    /** Loads a page of {@link #lastManifest}. That may be outdated, so a missing page is not reported as lost. */
    void prefetch(RemoteObject page) {
        downloader.page(page).thenApply(objects -> keepPage(page, objects));
    }

    private List<RemoteObject> keepPage(RemoteObject page, List<RemoteObject> objects) {
        keep(page.key(), new Page(objects), (long) objects.size() * MemoryPlan.MANIFEST_ENTRY_BYTES);
        return objects;
    }

    private CompletableFuture<List<RemoteObject>> download(RemoteObject page) {
        return downloader.page(page).whenComplete((entries, failure) -> {
            if (failure != null && ObjectStoreException.isLoss(failure)) {
                lostPages.accept(page);
            }
        });
    }

    CompletableFuture<RemoteObjectIndex> index(RemoteObject object) {
        return find(object.key(), RemoteObjectIndex.class)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> downloader.index(object).thenApply(index -> {
                    keep(object.key(), index, MemoryPlan.MANIFEST_ENTRY_BYTES + 2L * object.indexBytes());
                    return index;
                }));
    }

    /**
     * Returns the object that holds an offset, and all entries after it. The pages that hold the offset are replaced by
     * their entries.
     */
    CompletableFuture<List<RemoteObject>> entriesFrom(List<RemoteObject> entries, long offset, RemoteOffsetRange span) {
        List<RemoteObject> rest = entries.stream()
                .dropWhile(entry -> entry.nextOffset() <= offset)
                .toList();
        if (rest.isEmpty() || rest.getFirst().baseOffset() > offset) {
            return CompletableFuture.failedFuture(
                    ObjectStoreException.damaged(span.manifestKey(), "it lists no object with offset " + offset));
        }
        if (!rest.getFirst().isPage()) {
            return CompletableFuture.completedFuture(rest);
        }
        return objects(rest.getFirst())
                .thenCompose(ofPage -> entriesFrom(
                        Stream.concat(ofPage.stream(), rest.stream().skip(1)).toList(), offset, span));
    }

    private synchronized <T> Optional<T> find(Object key, Class<T> type) {
        return Optional.ofNullable(kept.get(key)).map(CacheEntry::value).map(type::cast);
    }

    private synchronized void keep(Object key, Object value, long sizeBytes) {
        CacheEntry former = kept.put(key, new CacheEntry(value, sizeBytes));
        usedBytes += sizeBytes - (former == null ? 0 : former.sizeBytes());
        for (Iterator<CacheEntry> oldest = kept.values().iterator(); usedBytes > bytesMax; oldest.remove()) {
            usedBytes -= oldest.next().sizeBytes();
        }
        freeRoom.accept(bytesMax - usedBytes);
    }
}
