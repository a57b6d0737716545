package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the manifest to restore from for each partition of a cluster. A partition with few keys is
 * checked completely. One that fills a listing is checked only at its ends, by {@link RemoteLogEndProbe}, unless something is wrong
 * there. One instance serves one restore. Thread-safe.
 */
final class NewestManifestFinder {
    /**
     * The result for one partition.
     *
     * @param keys all its keys, or at least the manifests around the chosen one and the objects after that one's end
     */
    record Selected(PartitionId id, List<Listed> keys, RestoreManifestSelection manifests) {}

    private final RestoreBucketLister bucket;
    private final ClusterImage saved;

    /** The newest known generation of each partition that fills a listing. */
    private final Map<PartitionId, Long> largeGenerations = new ConcurrentHashMap<>();

    /** All keys of a large partition take much memory, so these partitions wait for each other. */
    private final AsyncMutex fullListings = new AsyncMutex();

    /** {@code saved} is the cluster's metadata backup. */
    NewestManifestFinder(RestoreBucketLister bucket, ClusterImage saved) {
        this.bucket = bucket;
        this.saved = saved;
    }

    /** Calls {@code work} for each partition that has keys. Only a few partitions' keys are in memory at a time. */
    <T> CompletableFuture<List<T>> eachPartition(Function<Selected, CompletableFuture<T>> work) {
        List<PartitionId> large = new ArrayList<>();
        return bucket.eachSmallPartition(saved.clusterId(), (id, keys) -> among(id, keys, work), large::add)
                .thenCompose(ofSmall -> {
                    large.forEach(id ->
                            largeGenerations.put(id, saved.remote().log(id).generation()));
                    return AsyncLoops.each(large, RestoreBucketLister.CONCURRENCY, id -> onePartition(id, work))
                            .thenApply(ofLarge -> Stream.concat(ofSmall.stream(), ofLarge.stream())
                                    .toList());
                });
    }

    /** Calls {@code work} with what the store has of this partition now. */
    <T> CompletableFuture<T> onePartition(PartitionId id, Function<Selected, CompletableFuture<T>> work) {
        Long generation = largeGenerations.get(id);
        if (generation == null) {
            return amongAllKeys(id, work);
        }
        return new RemoteLogEndProbe(bucket, saved.clusterId(), id)
                .find(generation)
                .thenCompose(found -> {
                    if (found.isEmpty()) {
                        return fullListings.run(() -> amongAllKeys(id, work));
                    }
                    RestorableRemoteLog log = found.get().manifests().chosen().orElseThrow();
                    largeGenerations.put(id, log.pointer().generation());
                    return work.apply(found.get());
                });
    }

    private <T> CompletableFuture<T> amongAllKeys(PartitionId id, Function<Selected, CompletableFuture<T>> work) {
        return bucket.store()
                .listAll(RemoteObjectKeys.ofPartition(saved.clusterId(), id))
                .thenCompose(keys -> among(id, keys, work));
    }

    private <T> CompletableFuture<T> among(
            PartitionId id, List<Listed> keys, Function<Selected, CompletableFuture<T>> work) {
        return RestoreManifestSelection.select(bucket, keys)
                .thenCompose(manifests -> work.apply(new Selected(id, keys, manifests)));
    }
}
