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
        CompletableFuture<Void> listed = store.listAll(prefix).thenCompose(this::note);
        for (String former : formerPrefixes) {
            listed = listed.thenCompose(before -> store.listAll(former))
                    .thenCompose(
                            keys -> note(keys.stream().filter(this::isInherited).toList()));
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
    private boolean isInherited(ObjectStore.Listed listed) {
        return RemoteObjectKeys.parse(listed.key())
                .filter(name -> name.kind().equals(RemoteObjectKeys.OBJECT)
                        && name.number() < extent.endOfEpoch((int) name.leaderEpoch()))
                .isPresent();
    }

    private CompletableFuture<Void> note(List<ObjectStore.Listed> keys) {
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
                done = done.thenCompose(before -> RemoteObjectDownloader.unlessLost(page(listed.key())))
                        // A page of pages may list one that is lost.
                        .thenAccept(page -> page.filter(entry -> !entry.isPageOfPages())
                                .ifPresent(entry -> pagesByEnd.put(entry.nextOffset(), entry)));
            }
        }
        return done;
    }

    private CompletableFuture<RemoteObject> page(String key) {
        return downloader.page(key).thenApply(objects -> RemoteObject.page(key, objects));
    }

    private CompletableFuture<List<RemoteObject>> findBelow(long end, int openedCount) {
        if (end <= extent.startOffset()) {
            return CompletableFuture.completedFuture(List.copyOf(found));
        }
        // The last entry of a manifest is no page.
        if (!found.isEmpty() && pagesByEnd.containsKey(end)) {
            return take(pagesByEnd.get(end));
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

    private CompletableFuture<List<RemoteObject>> take(RemoteObject entry) {
        found.addFirst(entry);
        return findBelow(entry.baseOffset(), 0);
    }

    /** The time of the last upload keeps an object at least long enough. */
    private CompletableFuture<RemoteObject> open(Stored stored) {
        return downloader.open(stored.listed(), extent.uploadedMs());
    }
}
