package io.lograft.broker.remote.restore;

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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the clusters and partitions in a bucket for a restore, with limited concurrency. Thread-safe. */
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

    CompletableFuture<Boolean> hasKeys(String prefix) {
        return store.list(prefix, "").thenApply(page -> !page.isEmpty());
    }

    /** The first parts of all keys, among which are the ids of clusters. */
    CompletableFuture<List<String>> directories() {
        List<String> names = new ArrayList<>();
        AtomicReference<String> after = new AtomicReference<>("");
        return AsyncLoops.repeat(() -> store.list("", after.get()).thenApply(page -> {
                    String key = page.isEmpty() ? "" : page.getFirst().key();
                    int slash = key.indexOf('/');
                    if (slash > 0) {
                        names.add(key.substring(0, slash));
                    }
                    // A zero sorts right after a slash, so the next page begins behind this directory.
                    after.set(slash > 0 ? key.substring(0, slash) + "0" : key);
                    return !page.isEmpty();
                }))
                .thenApply(done -> names);
    }

    /**
     * Calls {@code work} for each small partition of a cluster, with all its keys. A partition with as many keys as a full
     * listing goes to {@code large} instead, and its other keys are skipped. Only a few partitions' keys are in memory at a
     * time.
     */
    <T> CompletableFuture<List<T>> eachSmallPartition(
            String clusterId,
            BiFunction<PartitionId, List<Listed>, CompletableFuture<T>> work,
            Consumer<PartitionId> large) {
        String prefix = clusterId + "/";
        List<T> results = new ArrayList<>();
        Map<PartitionId, List<Listed>> listed = new LinkedHashMap<>();
        AtomicReference<String> after = new AtomicReference<>("");
        return AsyncLoops.repeat(() -> store.list(prefix, after.get()).thenCompose(page -> {
                    addByPartition(prefix, page, listed);
                    List<PartitionId> complete = new ArrayList<>(listed.keySet());
                    if (!page.isEmpty()) {
                        after.set(page.getLast().key());
                    }
                    if (!page.isEmpty() && !complete.isEmpty()) {
                        // The next page may have more of its keys.
                        PartitionId last = complete.removeLast();
                        String directory = RemoteObjectKeys.ofPartition(clusterId, last);
                        if (listed.get(last).size() >= ObjectStore.KEYS_MAX
                                && after.get().startsWith(directory)) {
                            listed.remove(last);
                            large.accept(last);
                            after.set(RemoteObjectKeys.afterAll(directory));
                        }
                    }
                    return AsyncLoops.each(complete, CONCURRENCY, id -> work.apply(id, listed.get(id)))
                            .thenApply(found -> {
                                results.addAll(found);
                                complete.forEach(listed::remove);
                                return !page.isEmpty();
                            });
                }))
                .thenApply(done -> results);
    }

    /** Calls {@code work} for all keys of a cluster's partitions, one call at a time, and for one listing at most. */
    CompletableFuture<Void> eachListing(
            String clusterId, BiFunction<PartitionId, List<Listed>, CompletableFuture<Void>> work) {
        String prefix = clusterId + "/";
        AtomicReference<String> after = new AtomicReference<>("");
        return AsyncLoops.repeat(() -> store.list(prefix, after.get()).thenCompose(page -> {
            if (page.isEmpty()) {
                return CompletableFuture.completedFuture(false);
            }
            after.set(page.getLast().key());
            Map<PartitionId, List<Listed>> listed = new LinkedHashMap<>();
            addByPartition(prefix, page, listed);
            return AsyncLoops.each(List.copyOf(listed.keySet()), 1, id -> work.apply(id, listed.get(id)))
                    .thenApply(done -> true);
        }));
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
