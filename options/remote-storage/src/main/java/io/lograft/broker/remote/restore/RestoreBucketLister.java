package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the clusters and partitions in a bucket for the tasks of a restore, with limited concurrency. */
public record RestoreBucketLister(AsyncObjectStore store) {
    /** The number of partitions that are processed concurrently. */
    public static final int CONCURRENCY = 8;

    /** The number of requests that the work on one partition sends concurrently. */
    static final int PARTITION_REQUESTS_MAX = 8;

    /** The number of threads with which a restore calls the store. */
    public static final int THREAD_COUNT = 32;

    private static final Pattern IN_PARTITION = Pattern.compile("(\\p{XDigit}{32})/(\\d{1,9})/[^/]+");

    /** Creates a reader that retries failed store calls. {@code pause} completes after the given milliseconds. */
    public static RestoreBucketLister retrying(AsyncObjectStore store, LongFunction<CompletableFuture<Void>> pause) {
        return new RestoreBucketLister(new RetryingStore(store, pause));
    }

    RemoteObjectDownloader downloads() {
        return new RemoteObjectDownloader(store);
    }

    boolean hasKeys(String prefix) {
        return !list(prefix, "").isEmpty();
    }

    /** Returns one listing. */
    List<Listed> list(String prefix, String afterKey) {
        return await(store.list(prefix, afterKey));
    }

    List<Listed> listAll(String prefix) {
        return await(store.listAll(prefix));
    }

    /** The first parts of all keys, among which are the ids of clusters. */
    List<String> directories() {
        List<String> names = new ArrayList<>();
        List<Listed> page = list("", "");
        while (!page.isEmpty()) {
            String key = page.getFirst().key();
            int slash = key.indexOf('/');
            if (slash > 0) {
                names.add(key.substring(0, slash));
            }
            // A zero sorts right after a slash, so the next page begins behind this directory.
            page = list("", slash > 0 ? key.substring(0, slash) + "0" : key);
        }
        return names;
    }

    /**
     * Calls {@code work} for each small partition of a cluster, with all its keys. A partition with as many keys as a full
     * listing goes to {@code large} instead, and its other keys are skipped. Only a few partitions' keys are in memory at a
     * time.
     */
    <T> List<T> eachSmallPartition(
            String clusterId, BiFunction<PartitionId, List<Listed>, T> work, Consumer<PartitionId> large) {
        String prefix = clusterId + "/";
        List<T> results = new ArrayList<>();
        Map<PartitionId, List<Listed>> listed = new LinkedHashMap<>();
        Function<PartitionId, T> finish = id -> work.apply(id, listed.remove(id));
        List<Listed> page = list(prefix, "");
        while (!page.isEmpty()) {
            addByPartition(prefix, page, listed);
            String afterKey = page.getLast().key();
            List<PartitionId> complete = new ArrayList<>(listed.keySet());
            if (!complete.isEmpty()) {
                // The next page may have more of its keys.
                PartitionId last = complete.removeLast();
                String directory = RemoteObjectKeys.ofPartition(clusterId, last);
                if (listed.get(last).size() >= ObjectStore.KEYS_MAX && afterKey.startsWith(directory)) {
                    listed.remove(last);
                    large.accept(last);
                    afterKey = RemoteObjectKeys.afterAll(directory);
                }
            }
            results.addAll(Task.each(complete, CONCURRENCY, finish));
            page = list(prefix, afterKey);
        }
        results.addAll(Task.each(List.copyOf(listed.keySet()), CONCURRENCY, finish));
        return results;
    }

    /** Calls {@code work} for all keys of a cluster's partitions, one call at a time, and for one listing at most. */
    void eachListing(String clusterId, BiConsumer<PartitionId, List<Listed>> work) {
        String prefix = clusterId + "/";
        List<Listed> page = list(prefix, "");
        while (!page.isEmpty()) {
            Map<PartitionId, List<Listed>> listed = new LinkedHashMap<>();
            addByPartition(prefix, page, listed);
            listed.forEach(work);
            page = list(prefix, page.getLast().key());
        }
    }

    private static void addByPartition(String prefix, List<Listed> page, Map<PartitionId, List<Listed>> listed) {
        for (Listed object : page) {
            partitionOf(prefix, object.key())
                    .ifPresent(id -> listed.computeIfAbsent(id, first -> new ArrayList<>())
                            .add(object));
        }
    }

    private static Optional<PartitionId> partitionOf(String prefix, String key) {
        Matcher parts = IN_PARTITION.matcher(key.substring(prefix.length()));
        return parts.matches()
                ? Optional.of(new PartitionId(TopicId.parse(parts.group(1)), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }
}
