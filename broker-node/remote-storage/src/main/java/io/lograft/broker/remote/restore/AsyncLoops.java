package io.lograft.broker.remote.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Runs asynchronous loops, in which each iteration returns a future. Iterations that complete immediately do not deepen
 * the call stack. Stateless and thread-safe.
 */
final class AsyncLoops {
    private AsyncLoops() {}

    /** Runs iterations sequentially until one fails or yields false. */
    static CompletableFuture<Void> repeat(Supplier<CompletableFuture<Boolean>> iteration) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        runLoop(iteration, done);
        return done;
    }

    private static void runLoop(Supplier<CompletableFuture<Boolean>> iteration, CompletableFuture<Void> done) {
        CompletableFuture<Boolean> last;
        do {
            last = completedFuture(null).thenCompose(nothing -> iteration.get());
        } while (last.state() == Future.State.SUCCESS && last.resultNow());
        var unused = last.whenComplete((hasMore, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            } else if (hasMore) {
                runLoop(iteration, done);
            } else {
                done.complete(null);
            }
        });
    }

    /**
     * Processes the items with limited concurrency, and returns the results in item order. After a failure, work that
     * has not begun is dropped.
     */
    static <I, T> CompletableFuture<List<T>> each(
            List<I> items, int concurrency, Function<I, CompletableFuture<T>> work) {
        AtomicInteger next = new AtomicInteger();
        AtomicReferenceArray<T> results = new AtomicReferenceArray<>(items.size());
        CompletableFuture<?>[] lanes = new CompletableFuture<?>[Math.min(concurrency, items.size())];
        Arrays.setAll(
                lanes,
                lane -> repeat(() -> {
                            int index = next.getAndIncrement();
                            return index >= items.size()
                                    ? completedFuture(false)
                                    : work.apply(items.get(index)).thenApply(result -> {
                                        results.set(index, result);
                                        return true;
                                    });
                        })
                        .whenComplete((done, failure) -> next.set(items.size())));
        return CompletableFuture.allOf(lanes)
                .thenApply(all ->
                        IntStream.range(0, items.size()).mapToObj(results::get).toList());
    }
}
