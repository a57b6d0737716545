package io.lograft.broker.concurrent;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Static methods for combining {@link CompletableFuture}s. */
public final class Futures {
    private Futures() {}

    /** The results in the order of their futures, once all have ended. Fails if one has failed. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Makes all calls at once, and returns their results by key, in the keys' order. Fails like {@link #all}. */
    public static <K, T> CompletableFuture<Map<K, T>> byKey(
            Collection<K> keys, Function<K, CompletableFuture<T>> call) {
        Map<K, CompletableFuture<T>> calls = new LinkedHashMap<>();
        keys.forEach(key -> calls.put(key, call.apply(key)));
        return all(List.copyOf(calls.values())).thenApply(done -> {
            Map<K, T> results = new LinkedHashMap<>();
            calls.forEach((key, result) -> results.put(key, result.join()));
            return results;
        });
    }
}
