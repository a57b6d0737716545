package io.lograft.broker.concurrent;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Static methods for combining {@link CompletableFuture}s. */
public final class Futures {
    private Futures() {}

    /** The results in the order of their futures, once all have ended. Fails if one has failed. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}
