package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the manifest to restore from for each partition of a cluster. A partition with few keys is
 * checked completely. One that fills a listing is checked only at its ends, by {@link RemoteLogEndProbe}, unless something is wrong
 * there. One instance serves one restore. Owned by: the loop of the task that has created it.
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
    private final Map<PartitionId, Long> largeGenerations = new HashMap<>();

    /** All keys of a large partition take much memory, so these partitions wait for each other. */
    private final TaskQueue fullListings = Task.queue(1);

    /** {@code saved} is the cluster's metadata backup. */
    NewestManifestFinder(RestoreBucketLister bucket, ClusterImage saved) {
        this.bucket = bucket;
        this.saved = saved;
    }

    /** Calls {@code work} for each partition that has keys. Only a few partitions' keys are in memory at a time. */
    <T> List<T> eachPartition(Function<Selected, T> work) {
        List<PartitionId> large = new ArrayList<>();
        List<T> ofSmall =
                bucket.eachSmallPartition(saved.clusterId(), (id, keys) -> work.apply(among(id, keys)), large::add);
        large.forEach(id -> largeGenerations.put(id, saved.remote().log(id).generation()));
        List<T> ofLarge = Task.each(large, RestoreBucketLister.CONCURRENCY, id -> onePartition(id, work));
        return Stream.concat(ofSmall.stream(), ofLarge.stream()).toList();
    }

    /** Calls {@code work} with what the store has of this partition now. */
    <T> T onePartition(PartitionId id, Function<Selected, T> work) {
        Long generation = largeGenerations.get(id);
        if (generation == null) {
            return work.apply(amongAllKeys(id));
        }
        Optional<Selected> found = new RemoteLogEndProbe(bucket, saved.clusterId(), id).find(generation);
        if (found.isEmpty()) {
            return await(fullListings.supply(() -> work.apply(amongAllKeys(id))));
        }
        RestorableRemoteLog log = found.get().manifests().chosen().orElseThrow();
        largeGenerations.put(id, log.pointer().generation());
        return work.apply(found.get());
    }

    private Selected amongAllKeys(PartitionId id) {
        return among(id, bucket.listAll(RemoteObjectKeys.ofPartition(saved.clusterId(), id)));
    }

    private Selected among(PartitionId id, List<Listed> keys) {
        return new Selected(id, keys, RestoreManifestSelection.select(bucket, keys));
    }
}
