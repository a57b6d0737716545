package io.lograft.broker.remote.runtime;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectChain;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.runtime.ReverseObjectLister.Stored;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.command.RemoteExtent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * Rebuilds a partition's lost manifest (its list of objects in remote storage) from the objects themselves, working
 * backwards from the last uploaded offset.
 *
 * <p>{@link RemoteObjectChain} decides which objects count.
 *
 * <p>It holds one listing for each cluster, and one entry for each page. An instance runs one search, on one thread at a time.
 *
 * <p>It reads all keys and pages of the partition, so a broker runs only two rebuilds at a time.
 */
final class LostManifestRebuilder {
    /** How many objects are opened for one step. Only failed uploads lie between the right ones. */
    private static final int CANDIDATES_MAX = 256;

    private final AsyncObjectStore store;
    private final RemoteObjectDownloader downloader;
    private final RemoteExtent extent;

    /** One for each cluster that has written to the partition. This cluster's own is the first. */
    private final List<ReverseObjectLister> listers = new ArrayList<>();

    private final Map<Long, RemoteObject> pagesByEnd = new HashMap<>();
    private final RemoteObjectChain found;

    /** The offset of this cluster's first own object. No page of a former cluster counts beyond it. */
    private long inheritedEnd;

    LostManifestRebuilder(AsyncObjectStore store, RemoteExtent extent) {
        this.store = store;
        this.downloader = new RemoteObjectDownloader(store);
        this.extent = extent;
        this.found = new RemoteObjectChain(extent.endOffset());
        this.inheritedEnd = extent.endOffset();
    }

    /**
     * Fails unless the objects below the prefixes have all offsets of the extent.
     *
     * @param formerPrefixes of the clusters that this one was restored from
     */
    CompletableFuture<List<RemoteObject>> run(String prefix, List<String> formerPrefixes) {
        CompletableFuture<Void> listed = addLister(prefix, name -> true).scan(keys -> {
            inheritedEnd = Math.min(inheritedEnd, firstUploadedOffset(keys));
            return notePages(keys, objects -> true);
        });
        for (String former : formerPrefixes) {
            ReverseObjectLister lister = addLister(former, this::isInherited);
            listed = listed.thenCompose(before -> lister.scan(keys -> notePages(keys, this::isInheritedPage)));
        }
        return listed.thenCompose(done -> findBelow(extent.endOffset(), 0));
    }

    private ReverseObjectLister addLister(String prefix, Predicate<RemoteObjectKeys.Name> isWanted) {
        listers.add(new ReverseObjectLister(store, prefix, isWanted.and(name -> name.number() < extent.endOffset())));
        return listers.getLast();
    }

    /** A former cluster may have run on. At the offsets that it uploaded then, this log has a later leader epoch. */
    private boolean isInherited(RemoteObjectKeys.Name name) {
        return name.number() < extent.endOfEpoch((int) name.leaderEpoch());
    }

    private boolean isInheritedPage(List<RemoteObject> objects) {
        return objects.getLast().nextOffset() <= inheritedEnd
                && objects.stream()
                        .allMatch(object -> RemoteObjectKeys.parse(object.key())
                                .filter(this::isInherited)
                                .isPresent());
    }

    /** A trimmed object does not count, because it may be the copy of an inherited one. */
    private long firstUploadedOffset(List<Stored> keys) {
        return keys.stream()
                .filter(key -> ReverseObjectLister.isObject(key)
                        && !RemoteObjectKeys.isTrimmed(key.listed().key()))
                .mapToLong(key -> key.name().number())
                .min()
                .orElse(extent.endOffset());
    }

    private CompletableFuture<Void> notePages(List<Stored> keys, Predicate<List<RemoteObject>> isUsablePage) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (Stored stored : keys) {
            String key = stored.listed().key();
            // A page that holds the start may have been unfolded, and be about to be deleted.
            if (stored.name().kind().equals(RemoteObjectKeys.PAGE)
                    && stored.name().number() > extent.startOffset()) {
                done = done.thenCompose(before -> RemoteObjectDownloader.unlessLost(downloader.page(key)))
                        .thenAccept(page -> page.filter(isUsablePage)
                                .map(objects -> RemoteObject.page(key, objects))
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
            return CompletableFuture.completedFuture(found.entries());
        }
        return takeCandidateBelow(end).thenCompose(candidate -> {
            if (candidate.isEmpty() || openedCount == CANDIDATES_MAX) {
                return CompletableFuture.failedFuture(new ObjectStoreException(
                        ObjectStoreException.Kind.MISSING,
                        "the manifest cannot be rebuilt, because remote storage has no intact object that ends with offset "
                                + (end - 1) + ". " + RemoteStorageContext.LOST_OBJECT_ADVICE));
            }
            return RemoteObjectDownloader.unlessLost(open(candidate.get()))
                    .thenCompose(object -> object.filter(found::offer)
                            .map(taken -> takePagesBefore())
                            .orElseGet(() -> findBelow(end, openedCount + 1)));
        });
    }

    /** Prefers the greatest base offset, then the latest leader epoch, and then this cluster's own object. */
    private CompletableFuture<Optional<Stored>> takeCandidateBelow(long end) {
        CompletableFuture<Void> ready = CompletableFuture.completedFuture(null);
        for (ReverseObjectLister lister : listers) {
            ready = ready.thenCompose(before -> lister.seekBelow(end));
        }
        return ready.thenApply(all -> listers.stream()
                .filter(lister -> lister.peek().isPresent())
                .reduce(BinaryOperator.minBy(Comparator.comparing(
                        lister -> lister.peek().orElseThrow().name(), RemoteObjectChain.LAST_FIRST)))
                .map(ReverseObjectLister::take));
    }

    /** Pages are taken only in front of an object, so the last entry of the manifest is no page. */
    private CompletableFuture<List<RemoteObject>> takePagesBefore() {
        while (pagesByEnd.containsKey(found.startOffset())) {
            found.offer(pagesByEnd.remove(found.startOffset()));
        }
        return findBelow(found.startOffset(), 0);
    }

    /** The time of the last upload keeps an object at least long enough. */
    private CompletableFuture<RemoteObject> open(Stored stored) {
        return downloader.open(stored.listed(), extent.uploadedMs());
    }
}
