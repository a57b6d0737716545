package io.lograft.broker.remote.runtime;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.command.RemoteExtent;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Rebuilds a partition's lost manifest (its list of objects in remote storage) from the objects themselves, working
 * backwards from the last uploaded offset.
 *
 * <p>Each upload begins where the last committed upload ended, but failed uploads may have left other objects behind.
 * So the predecessor of a committed object must end where that object begins. If several do, the one with the latest
 * leader epoch has the committed records. An instance runs one search, on one thread at a time.
 */
final class LostManifestRebuilder {
    /** How many objects are opened for one step. Only failed uploads lie between the right ones. */
    private static final int CANDIDATES_MAX = 64;

    private record Stored(ObjectStore.Listed listed, RemoteObjectKeys.Name name) {}

    private static final Comparator<Stored> OLDEST_FIRST = Comparator.comparing(
            Stored::name,
            Comparator.comparingLong(RemoteObjectKeys.Name::number)
                    .thenComparingLong(RemoteObjectKeys.Name::leaderEpoch));

    private final AsyncObjectStore store;
    private final RemoteObjectDownloader downloader;
    private final RemoteExtent extent;

    /** The greatest base offset first, and of those the latest leader epoch, and then this cluster's own. */
    private final Deque<Stored> candidates = new ArrayDeque<>();

    private final Map<Long, RemoteObject> pagesByEnd = new HashMap<>();
    private final Deque<RemoteObject> found = new ArrayDeque<>();

    /** The offset of this cluster's first own object. No page of a former cluster counts beyond it. */
    private long inheritedEnd;

    LostManifestRebuilder(AsyncObjectStore store, RemoteExtent extent) {
        this.store = store;
        this.downloader = new RemoteObjectDownloader(store);
        this.extent = extent;
    }

    /**
     * Fails unless the objects below the prefixes have all offsets of the extent.
     *
     * @param formerPrefixes of the clusters that this one was restored from
     */
    CompletableFuture<List<RemoteObject>> run(String prefix, List<String> formerPrefixes) {
        CompletableFuture<Void> listed = store.listAll(prefix).thenCompose(keys -> {
            inheritedEnd = firstUploadedOffset(keys);
            return note(keys, objects -> true);
        });
        for (String former : formerPrefixes) {
            listed = listed.thenCompose(before -> store.listAll(former))
                    .thenCompose(keys -> note(
                            keys.stream().filter(key -> isInherited(key.key())).toList(), this::isInheritedPage));
        }
        return listed.thenCompose(done -> {
            List<Stored> sorted =
                    candidates.stream().sorted(OLDEST_FIRST.reversed()).toList();
            candidates.clear();
            candidates.addAll(sorted);
            return findBelow(extent.endOffset(), 0);
        });
    }

    /** A former cluster may have run on. At the offsets that it uploaded then, this log has a later leader epoch. */
    private boolean isInherited(String key) {
        return RemoteObjectKeys.parse(key)
                .filter(name -> name.number() < extent.endOfEpoch((int) name.leaderEpoch()))
                .isPresent();
    }

    private boolean isInheritedPage(List<RemoteObject> objects) {
        return objects.getLast().nextOffset() <= inheritedEnd
                && objects.stream().allMatch(object -> isInherited(object.key()));
    }

    /** A trimmed object does not count, because it may be the copy of an inherited one. */
    private long firstUploadedOffset(List<ObjectStore.Listed> keys) {
        return keys.stream()
                .map(ObjectStore.Listed::key)
                .filter(key -> key.endsWith(RemoteObjectKeys.OBJECT) && !RemoteObjectKeys.isTrimmed(key))
                .flatMap(key -> RemoteObjectKeys.parse(key).stream())
                .mapToLong(RemoteObjectKeys.Name::number)
                .min()
                .orElse(extent.endOffset());
    }

    private CompletableFuture<Void> note(List<ObjectStore.Listed> keys, Predicate<List<RemoteObject>> isUsablePage) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (ObjectStore.Listed listed : keys) {
            RemoteObjectKeys.Name name = RemoteObjectKeys.parse(listed.key())
                    .filter(parsed -> parsed.isWhole() && parsed.number() < extent.endOffset())
                    .orElse(null);
            if (name != null && name.kind().equals(RemoteObjectKeys.OBJECT)) {
                candidates.add(new Stored(listed, name));
            } else if (name != null
                    && name.kind().equals(RemoteObjectKeys.PAGE)
                    && name.number() > extent.startOffset()) {
                // A page that holds the start may have been unfolded, and be about to be deleted.
                done = done.thenCompose(before -> RemoteObjectDownloader.unlessLost(downloader.page(listed.key())))
                        .thenAccept(page -> page.filter(isUsablePage)
                                .map(objects -> RemoteObject.page(listed.key(), objects))
                                // A page of pages may list one that is lost.
                                .filter(entry -> !entry.isPageOfPages())
                                // This cluster's own pages come first, and are preferred.
                                .ifPresent(entry -> pagesByEnd.putIfAbsent(entry.nextOffset(), entry)));
            }
        }
        return done;
    }

    private CompletableFuture<List<RemoteObject>> findBelow(long end, int openedCount) {
        if (end <= extent.startOffset()) {
            return CompletableFuture.completedFuture(List.copyOf(found));
        }
        while (!candidates.isEmpty() && candidates.getFirst().name().number() >= end) {
            candidates.removeFirst();
        }
        if (candidates.isEmpty() || openedCount == CANDIDATES_MAX) {
            return CompletableFuture.failedFuture(new ObjectStoreException(
                    ObjectStoreException.Kind.MISSING,
                    "the manifest cannot be rebuilt, because remote storage has no intact object that ends with offset "
                            + (end - 1) + ". " + RemoteStorageContext.LOST_OBJECT_ADVICE));
        }
        return RemoteObjectDownloader.unlessLost(open(candidates.removeFirst()))
                .thenCompose(object -> object.filter(any -> any.nextOffset() == end)
                        .map(this::take)
                        .orElseGet(() -> findBelow(end, openedCount + 1)));
    }

    /** Takes an object, and the pages before it. So the last entry of the manifest is no page. */
    private CompletableFuture<List<RemoteObject>> take(RemoteObject entry) {
        found.addFirst(entry);
        while (pagesByEnd.containsKey(found.getFirst().baseOffset())) {
            found.addFirst(pagesByEnd.remove(found.getFirst().baseOffset()));
        }
        return findBelow(found.getFirst().baseOffset(), 0);
    }

    /** The time of the last upload keeps an object at least long enough. */
    private CompletableFuture<RemoteObject> open(Stored stored) {
        return downloader.open(stored.listed(), extent.uploadedMs());
    }
}
