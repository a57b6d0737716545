package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.restore.RestoreException.await;

import io.lograft.broker.remote.format.Downloads;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.broker.remote.store.StoreCalls;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Walks through a store, with a few calls at a time. Its methods block, and throw {@link RestoreException}.
 *
 * @param threads for the work on single partitions; the caller's thread must not be one of them
 */
public record BucketReader(StoreCalls store, Executor threads) {
    private static final Pattern IN_PARTITION = Pattern.compile("(\\p{XDigit}{32})/(\\d{1,9})/[^/]+");

    Downloads downloads() {
        return new Downloads(store);
    }

    List<Listed> list(String prefix) {
        return await(store.listAll(prefix));
    }

    boolean hasKeys(String prefix) {
        return !await(store.list(prefix, "")).isEmpty();
    }

    /** The first parts of all keys, among which are the ids of clusters. */
    List<String> directories() {
        List<String> names = new ArrayList<>();
        for (List<Listed> page = await(store.list("", "")); !page.isEmpty(); ) {
            String key = page.getFirst().key();
            int slash = key.indexOf('/');
            if (slash > 0) {
                names.add(key.substring(0, slash));
            }
            // A zero sorts right after a slash, so the next page begins behind this directory.
            page = await(store.list("", slash > 0 ? key.substring(0, slash) + "0" : key));
        }
        return names;
    }

    /** Shows each partition of a cluster all its keys. Only those of a few partitions are in memory at a time. */
    <T> List<T> eachPartition(String clusterId, BiFunction<PartitionId, List<Listed>, Optional<T>> work) {
        String prefix = clusterId + "/";
        List<T> results = new ArrayList<>();
        Map<PartitionId, List<Listed>> listed = new LinkedHashMap<>();
        String lastKey = "";
        do {
            List<Listed> page = await(store.list(prefix, lastKey));
            for (Listed object : page) {
                partitionOf(prefix, object.key())
                        .ifPresent(id -> listed.computeIfAbsent(id, first -> new ArrayList<>())
                                .add(object));
            }
            lastKey = page.isEmpty() ? "" : page.getLast().key();
            List<PartitionId> complete = new ArrayList<>(listed.keySet());
            if (!page.isEmpty() && !complete.isEmpty()) {
                // The next page may have more of its keys.
                complete.removeLast();
            }
            each(complete, id -> work.apply(id, listed.get(id))).forEach(result -> result.ifPresent(results::add));
            complete.forEach(listed::remove);
        } while (!lastKey.isEmpty());
        return results;
    }

    private static Optional<PartitionId> partitionOf(String prefix, String key) {
        Matcher parts = IN_PARTITION.matcher(key.substring(prefix.length()));
        return parts.matches()
                ? Optional.of(new PartitionId(TopicId.parse(parts.group(1)), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }

    /** The results in the order of the items. After a failure, the work that has not begun is dropped. */
    <I, T> List<T> each(List<I> items, Function<I, T> work) {
        List<CompletableFuture<T>> results = items.stream()
                .map(item -> CompletableFuture.supplyAsync(() -> work.apply(item), threads))
                .toList();
        try {
            return results.stream().map(RestoreException::await).toList();
        } finally {
            results.forEach(result -> result.cancel(false));
        }
    }
}
