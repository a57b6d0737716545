package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;
import static io.lograft.broker.remote.format.RemoteObjectDownloader.awaitUnlessLost;

import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.restore.NewestManifestFinder.Selected;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the newest manifest of a tiered partition with a few requests, however many objects it has. Keys sort by their
 * numbers, so a listing can begin at a generation or at an offset.
 *
 * <p>It looks only at the ends of the log, because that is where the wrong manifest shows. An uncommitted one loses its
 * last object, its last page or its trimmed first object to a sweep. An outdated one is followed by more objects, or
 * begins with an object that has expired.
 */
record RemoteLogEndProbe(RestoreBucketLister bucket, String clusterId, PartitionId id) {
    /** More objects than this after a manifest's end are not explained by an interrupted upload. */
    private static final int LATER_OBJECTS_MAX = 16;

    /** So many generations after a manifest are listed. That is more than the later objects can account for. */
    private static final int LATER_GENERATIONS = 4 * LATER_OBJECTS_MAX;

    /** So many of the newest objects are compared with the listing. */
    private static final int NEWEST_OBJECTS_MAX = 256;

    /** The listing of an end is given up beyond this size. */
    private static final int END_KEYS_MAX = 3 * ObjectStore.KEYS_MAX;

    /**
     * Returns the newest manifest, or empty if only a listing of all keys can tell which one counts.
     *
     * @param knownGeneration a generation that was committed; the keys between it and the newest one are listed
     */
    Optional<Selected> find(long knownGeneration) {
        // The generation before it shows whether the newest manifest has replaced all others.
        List<Listed> listing = listUntilManifest(keyBefore(Math.max(0, knownGeneration - 1)));
        return newestManifest(listing)
                .flatMap(key -> awaitUnlessLost(bucket.downloads().manifest(key))
                        .filter(RemoteLogEndProbe::isTierWithObjects)
                        .flatMap(manifest -> checkEnds(key, manifest, listing)));
    }

    /** Any object of a compacted log's backup may be of its last upload, so all must be checked. */
    private static boolean isTierWithObjects(RemoteManifest manifest) {
        return !manifest.extent().isBackup() && !manifest.entries().isEmpty();
    }

    private Optional<Selected> checkEnds(String key, RemoteManifest manifest, List<Listed> around) {
        List<RemoteObject> entries = manifest.entries();
        List<RemoteObject> newest = entries.reversed().stream()
                .takeWhile(entry -> !entry.isPage())
                .limit(NEWEST_OBJECTS_MAX)
                .toList();
        long newestBase = newest.isEmpty() ? 0 : newest.getLast().baseOffset();
        String laterGenerationsEnd = keyBefore(manifest.generation() + LATER_GENERATIONS);
        List<RemoteObject> samples = Stream.concat(
                        Stream.concat(
                                manifest.held().entries().reversed().stream().limit(1), Stream.of(entries.getFirst())),
                        entries.reversed().stream().filter(RemoteObject::isPage).limit(1))
                .filter(this::isOwn)
                .toList();

        CompletableFuture<List<Boolean>> areIntact =
                Futures.all(samples.stream().map(bucket.downloads()::isPresent).toList());
        CompletableFuture<List<Listed>> tail =
                Task.queue(1).supply(() -> listUntil(keyBefore(newestBase), List.of(), last -> false));
        List<Listed> generations =
                listUntil(around.getLast().key(), around, last -> last.compareTo(laterGenerationsEnd) > 0);
        List<Listed> keys = Stream.concat(generations.stream(), await(tail).stream())
                .distinct()
                .toList();
        RestorableRemoteLog log =
                new RestorableRemoteLog(manifest.pointer(key), manifest.topic(), List.of(), false, Optional.empty());
        boolean isCertain = !await(areIntact).contains(false)
                && keys.size() <= END_KEYS_MAX
                && newestManifest(keys).equals(Optional.of(key))
                && areListed(newest, keys)
                && isFollowedByLittle(log, keys);
        return isCertain
                ? Optional.of(new Selected(id, keys, new RestoreManifestSelection(Optional.of(log), Optional.empty())))
                : Optional.empty();
    }

    private static Optional<String> newestManifest(List<Listed> keys) {
        return RestoreManifestSelection.ofKind(keys, RemoteObjectKeys.MANIFEST).stream()
                .map(Listed::key)
                .max(RestoreManifestSelection.OLDEST_FIRST);
    }

    private boolean areListed(List<RemoteObject> objects, List<Listed> keys) {
        Set<Listed> listed = Set.copyOf(keys);
        return objects.stream().filter(this::isOwn).allMatch(object -> MissingObjectFinder.isListed(object, listed));
    }

    /** An object of a later leader that begins below the manifest's end may continue any of the older objects. */
    private static boolean isFollowedByLittle(RestorableRemoteLog log, List<Listed> keys) {
        List<Listed> later = log.laterObjects(keys);
        long endOffset = log.pointer().extent().endOffset();
        return later.size() <= LATER_OBJECTS_MAX
                && later.stream()
                        .allMatch(object ->
                                RestoreManifestSelection.nameOf(object.key()).number() >= endOffset);
    }

    /** The other entries are those of a cluster that this one was restored from. */
    private boolean isOwn(RemoteObject entry) {
        return entry.key().startsWith(prefix());
    }

    /** Returns the first listing after a key that has a manifest, or an empty list. */
    private List<Listed> listUntilManifest(String afterKey) {
        List<Listed> listing = bucket.list(prefix(), afterKey);
        while (!listing.isEmpty() && newestManifest(listing).isEmpty()) {
            listing = bucket.list(prefix(), listing.getLast().key());
        }
        return listing;
    }

    /** Returns {@code known} and the keys after a key, until they end, are too many, or the last one is far enough. */
    private List<Listed> listUntil(String afterKey, List<Listed> known, Predicate<String> isFarEnough) {
        List<Listed> found = new ArrayList<>(known);
        String last = afterKey;
        while (!isFarEnough.test(last) && found.size() <= END_KEYS_MAX && found.addAll(bucket.list(prefix(), last))) {
            last = found.getLast().key();
        }
        return found;
    }

    private String keyBefore(long number) {
        return RemoteObjectKeys.before(prefix(), number);
    }

    private String prefix() {
        return RemoteObjectKeys.ofPartition(clusterId, id);
    }
}
