package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Selects which of a partition's manifests (lists of its remote objects) to restore from, when the cluster metadata
 * refers to no usable one.
 *
 * @param chosen empty if there is no manifest, or none is readable
 * @param unreadable why the last manifest that was tried cannot be read
 */
record RestoreManifestSelection(Optional<RestorableRemoteLog> chosen, Optional<String> unreadable) {
    static final Comparator<String> OLDEST_FIRST = Comparator.comparing(
            RestoreManifestSelection::nameOf,
            Comparator.comparingLong(RemoteObjectKeys.Name::leaderEpoch)
                    .thenComparingLong(RemoteObjectKeys.Name::number));

    /** The keys of one kind, without the remains of writes to a directory. */
    static List<Listed> ofKind(List<Listed> keys, String kind) {
        return keys.stream()
                .filter(object -> object.key().endsWith(kind)
                        && RemoteObjectKeys.parse(object.key()).isPresent())
                .toList();
    }

    static RemoteObjectKeys.Name nameOf(String key) {
        return RemoteObjectKeys.parse(key).orElseThrow();
    }

    /**
     * Chooses among the manifests of one partition.
     *
     * <p>The newest may never have been committed. It still holds only committed records, so it is taken if it is whole.
     * But a successor may have swept some of its objects. Then the generation before it counts, of which the latest
     * leader's manifest is the committed one. No older generation is taken, as all uploads after it would be lost. For the
     * same reason, a tier keeps the newest manifest if intact objects follow the one that is missing.
     */
    static RestoreManifestSelection select(RestoreBucketLister bucket, List<Listed> keys) {
        Set<Listed> listing = Set.copyOf(keys);
        List<String> manifests = ofKind(keys, RemoteObjectKeys.MANIFEST).stream()
                .map(Listed::key)
                .sorted(OLDEST_FIRST.reversed())
                .toList();
        RestoreManifestSelection best = new RestoreManifestSelection(Optional.empty(), Optional.empty());
        for (String key : manifests) {
            long behind = nameOf(manifests.getFirst()).number() - nameOf(key).number();
            if (best.isWhole() || behind < 0 || behind > 1) {
                break;
            }
            try {
                best = best.or(read(bucket, key, listing), keys);
            } catch (ObjectStoreException failure) {
                if (!ObjectStoreException.isLoss(failure)) {
                    throw failure;
                }
                best = new RestoreManifestSelection(best.chosen, Optional.of(failure.getMessage()));
            }
        }
        return best;
    }

    private boolean isWhole() {
        return chosen.filter(log -> log.missing().isEmpty()).isPresent();
    }

    private RestoreManifestSelection or(RestorableRemoteLog older, List<Listed> keys) {
        boolean staysChosen = chosen.filter(
                        log -> log.missing().size() <= older.missing().size() || hasObjectsBeyond(log, older, keys))
                .isPresent();
        return staysChosen ? this : new RestoreManifestSelection(Optional.of(older), unreadable);
    }

    /** The object that begins at the older log's end does not count, because it may be a failed attempt at the missing one. */
    private static boolean hasObjectsBeyond(RestorableRemoteLog newer, RestorableRemoteLog older, List<Listed> keys) {
        return !newer.pointer().extent().isBackup()
                && older.laterObjects(keys).stream()
                        .map(object -> nameOf(object.key()))
                        .anyMatch(name -> name.leaderEpoch() == newer.leaderEpoch()
                                && name.number() > older.pointer().extent().endOffset()
                                && name.number() < newer.pointer().extent().endOffset());
    }

    private static RestorableRemoteLog read(RestoreBucketLister bucket, String key, Set<Listed> listing) {
        OwnObjects scope = new OwnObjects(key.substring(0, key.lastIndexOf('/') + 1), listing);
        RemoteManifest manifest = await(bucket.downloads().manifestDespiteLostPages(key));
        List<RemoteObject> missing = new MissingObjectFinder(bucket.downloads(), scope)
                .find(manifest.referencedEntries(), RestoreBucketLister.PARTITION_REQUESTS_MAX);
        return new RestorableRemoteLog(
                manifest.pointer(key),
                manifest.topic(),
                missing.stream().map(RemoteObject::key).toList(),
                !scope.hasSkipped,
                Optional.empty());
    }

    /** The objects of a cluster that this one was restored from are not in the listing, and its pages list only those. */
    private static final class OwnObjects implements MissingObjectFinder.Scope {
        private final String directory;
        private final Set<Listed> listing;
        private boolean hasSkipped;

        OwnObjects(String directory, Set<Listed> listing) {
            this.directory = directory;
            this.listing = listing;
        }

        @Override
        public boolean includes(RemoteObject entry) {
            boolean isOwn = entry.key().startsWith(directory);
            hasSkipped |= !isOwn;
            return isOwn;
        }

        @Override
        public Set<Listed> listingAround(RemoteObject object) {
            return listing;
        }
    }
}
