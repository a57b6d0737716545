package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.restore.RestoreException.await;

import io.lograft.broker.remote.format.Manifest;
import io.lograft.broker.remote.format.RemoteKeys;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a partition has in the store, found without the quorum's pointer.
 *
 * @param missing the keys of the objects and pages that its manifest names, and that the store lacks
 */
record StoredLog(RemoteLogRecord pointer, Manifest.Topic topic, List<String> missing) {
    private static final Comparator<String> OLDEST_FIRST = Comparator.comparing(
            StoredLog::nameOf,
            Comparator.comparingLong(RemoteKeys.Name::leaderEpoch).thenComparingLong(RemoteKeys.Name::number));

    /** Of all partitions of a cluster that have a manifest. */
    static List<StoredLog> ofCluster(BucketReader bucket, String clusterId) {
        return bucket.eachPartition(clusterId, (id, keys) -> among(bucket, keys));
    }

    /**
     * Chooses among the manifests of one partition.
     *
     * <p>The newest may never have been committed. It still holds only committed records, so it is taken if it is whole.
     * But a successor may have swept some of its objects. Then the generation before it counts, of which the latest
     * leader's manifest is the committed one. No older generation is taken, as all uploads after it would be lost.
     */
    static Optional<StoredLog> among(BucketReader bucket, List<Listed> keys) {
        Map<String, Long> sizes = new HashMap<>();
        keys.forEach(object -> sizes.put(object.key(), object.sizeBytes()));
        List<String> manifests = keys.stream()
                .map(Listed::key)
                .filter(key -> key.endsWith(RemoteKeys.MANIFEST)
                        && RemoteKeys.parse(key).isPresent())
                .sorted(OLDEST_FIRST.reversed())
                .toList();
        StoredLog best = null;
        RestoreException unreadable = null;
        for (String key : manifests) {
            long behind = nameOf(manifests.getFirst()).number() - nameOf(key).number();
            if (behind < 0 || behind > 1 || (best != null && best.missing.isEmpty())) {
                break;
            }
            try {
                StoredLog found = read(bucket, key, sizes);
                best = best == null || found.missing.size() < best.missing.size() ? found : best;
            } catch (RestoreException failed) {
                if (!failed.isLoss()) {
                    throw failed;
                }
                unreadable = new RestoreException(
                        failed.getMessage() + "; to go on without this partition's records, move the keys below "
                                + directoryOf(key) + " away",
                        failed);
            }
        }
        if (best == null && unreadable != null) {
            throw unreadable;
        }
        return Optional.ofNullable(best);
    }

    private static StoredLog read(BucketReader bucket, String key, Map<String, Long> sizes) {
        Manifest manifest = await(bucket.downloads().manifest(key));
        List<String> missing = new ArrayList<>();
        for (RemoteObject entry : manifest.entries()) {
            Optional<List<RemoteObject>> objects = entry.isPage() ? page(bucket, entry) : Optional.of(List.of(entry));
            if (objects.isEmpty()) {
                missing.add(entry.key());
            }
            // The objects of a cluster that this one was restored from are not in the listing.
            objects.orElse(List.of()).stream()
                    .filter(object -> object.key().startsWith(directoryOf(key)))
                    .filter(object -> sizes.getOrDefault(object.key(), -1L) != object.storedBytes())
                    .forEach(object -> missing.add(object.key()));
        }
        return new StoredLog(manifest.pointer(key), manifest.topic(), missing);
    }

    /** Empty if the page is missing or damaged. */
    static Optional<List<RemoteObject>> page(BucketReader bucket, RemoteObject page) {
        try {
            return Optional.of(await(bucket.downloads().page(page)));
        } catch (RestoreException failed) {
            if (!failed.isLoss()) {
                throw failed;
            }
            return Optional.empty();
        }
    }

    private static RemoteKeys.Name nameOf(String key) {
        return RemoteKeys.parse(key).orElseThrow();
    }

    private static String directoryOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    PartitionId id() {
        return pointer.id();
    }

    /** Of the leader that wrote the manifest. */
    int leaderEpoch() {
        return Math.toIntExact(nameOf(pointer.manifestKey()).leaderEpoch());
    }

    /** True if these metadata know that the partition has given up this manifest, which no sweep has deleted yet. */
    boolean isGivenUpIn(ClusterImage image) {
        RemoteLogRecord known = image.remote().log(id());
        return !known.hasManifest() && known.generation() >= pointer.generation();
    }

    /** True if these metadata have a later manifest, which the store must have lost. */
    boolean isOutdatedIn(ClusterImage image) {
        RemoteLogRecord known = image.remote().log(id());
        return known.hasManifest() && OLDEST_FIRST.compare(pointer.manifestKey(), known.manifestKey()) < 0;
    }

    String name() {
        return topic.name() + "-" + id().partition();
    }

    /** A sentence for the operator if it is not whole. */
    Optional<String> damage() {
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(name() + " lacks " + Amount.of(missing.size(), "object") + " in remote storage: "
                        + Amount.some(missing));
    }
}
