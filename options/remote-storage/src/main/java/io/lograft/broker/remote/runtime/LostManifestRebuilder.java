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
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * Rebuilds a partition's lost manifest (its list of objects in remote storage) from the objects themselves, working
 * backwards from the last uploaded offset.
 *
 * <p>{@link RemoteObjectChain} decides which objects count.
 *
 * <p>It holds one listing for each cluster, and one entry for each page. An instance runs one search, in one task.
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
    List<RemoteObject> run(String prefix, List<String> formerPrefixes) {
        addLister(prefix, name -> true).scan(keys -> {
            inheritedEnd = Math.min(inheritedEnd, firstUploadedOffset(keys));
            notePages(keys, objects -> true);
        });
        for (String former : formerPrefixes) {
            addLister(former, this::isInherited).scan(keys -> notePages(keys, this::isInheritedPage));
        }
        for (long end = extent.endOffset(); end > extent.startOffset(); end = found.startOffset()) {
            takeObjectBelow(end);
            takePagesBefore();
        }
        return found.entries();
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

    private void notePages(List<Stored> keys, Predicate<List<RemoteObject>> isUsablePage) {
        for (Stored stored : keys) {
            String key = stored.listed().key();
            // A page that holds the start may have been unfolded, and be about to be deleted.
            if (stored.name().kind().equals(RemoteObjectKeys.PAGE)
                    && stored.name().number() > extent.startOffset()) {
                RemoteObjectDownloader.awaitUnlessLost(downloader.page(key))
                        .filter(isUsablePage)
                        .map(objects -> RemoteObject.page(key, objects))
                        // A page of pages may list one that is lost.
                        .filter(entry -> !entry.isPageOfPages())
                        // This cluster's own pages come first, and are preferred.
                        .ifPresent(entry -> pagesByEnd.putIfAbsent(entry.nextOffset(), entry));
            }
        }
    }

    private void takeObjectBelow(long end) {
        for (int openedCount = 0; openedCount < CANDIDATES_MAX; openedCount++) {
            Optional<Stored> candidate = takeCandidateBelow(end);
            if (candidate.isEmpty()) {
                break;
            }
            if (open(candidate.get()).filter(found::offer).isPresent()) {
                return;
            }
        }
        throw new ObjectStoreException(
                ObjectStoreException.Kind.MISSING,
                "the manifest cannot be rebuilt, because remote storage has no intact object that ends with offset "
                        + (end - 1) + ". " + RemoteStorageContext.LOST_OBJECT_ADVICE);
    }

    /** Prefers the greatest base offset, then the latest leader epoch, and then this cluster's own object. */
    private Optional<Stored> takeCandidateBelow(long end) {
        listers.forEach(lister -> lister.seekBelow(end));
        return listers.stream()
                .filter(lister -> lister.peek().isPresent())
                .reduce(BinaryOperator.minBy(Comparator.comparing(
                        lister -> lister.peek().orElseThrow().name(), RemoteObjectChain.LAST_FIRST)))
                .map(ReverseObjectLister::take);
    }

    /** Pages are taken only in front of an object, so the last entry of the manifest is no page. */
    private void takePagesBefore() {
        while (pagesByEnd.containsKey(found.startOffset())) {
            found.offer(pagesByEnd.remove(found.startOffset()));
        }
    }

    /** The time of the last upload keeps an object at least long enough. */
    private Optional<RemoteObject> open(Stored stored) {
        return RemoteObjectDownloader.awaitUnlessLost(downloader.open(stored.listed(), extent.uploadedMs()));
    }
}
