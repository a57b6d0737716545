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

/** Loops over futures. A future that is complete at once does not deepen the stack. Stateless; any thread. */
final class Turns {
    private Turns() {}

    /** Takes one turn after the other, until one fails or answers false. */
    static CompletableFuture<Void> repeat(Supplier<CompletableFuture<Boolean>> turn) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        goOn(turn, done);
        return done;
    }

    private static void goOn(Supplier<CompletableFuture<Boolean>> turn, CompletableFuture<Void> done) {
        CompletableFuture<Boolean> last;
        do {
            last = completedFuture(null).thenCompose(nothing -> turn.get());
        } while (last.state() == Future.State.SUCCESS && last.resultNow());
        var unused = last.whenComplete((hasMore, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            } else if (hasMore) {
                goOn(turn, done);
            } else {
                done.complete(null);
            }
        });
    }

    /**
     * Works on so many items at a time, and gives the results in the order of the items. After a failure, the work that
     * has not begun is dropped.
     */
    static <I, T> CompletableFuture<List<T>> each(List<I> items, int width, Function<I, CompletableFuture<T>> work) {
        AtomicInteger next = new AtomicInteger();
        AtomicReferenceArray<T> results = new AtomicReferenceArray<>(items.size());
        CompletableFuture<?>[] lanes = new CompletableFuture<?>[Math.min(width, items.size())];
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
