package io.lograft.broker.transaction.runtime;

import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.transaction.TransactionListFilter;
import io.lograft.broker.transaction.TransactionListFilter.Slice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;

/**
 * Lists transactional ids in steps, each of which reads one page of ids from every transaction coordinator partition
 * that this broker leads. Listings that must scan all ids are throttled: one step runs at a time, and each user runs
 * one scan at a time. Listings that can use an index do not wait for scans. Thread-safe.
 */
final class TransactionLister {
    static final int LISTED_MAX = 100_000;
    static final int SCANS_OF_A_USER_MAX = 32;

    private final BiFunction<TransactionListFilter, String, CompletableFuture<List<Slice>>> slicesAfter;
    /** The steps of scans; the first is running. Guarded by this object's monitor. */
    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
    /** The full scans by user; the first of each is running. Guarded by this object's monitor. */
    private final Map<String, ArrayDeque<Listing>> scans = new HashMap<>();

    TransactionLister(BiFunction<TransactionListFilter, String, CompletableFuture<List<Slice>>> slicesAfter) {
        this.slicesAfter = slicesAfter;
    }

    /** Returns the matching ids, sorted. Fails with an IllegalArgumentException if there are too many. */
    CompletableFuture<List<TransactionalIdOverview>> list(String user, TransactionListFilter search) {
        Listing listing = new Listing(search);
        if (!search.isScan()) {
            listing.step("");
            return listing.done;
        }
        boolean isFirst;
        synchronized (this) {
            ArrayDeque<Listing> own = scans.computeIfAbsent(user, absent -> new ArrayDeque<>());
            if (own.size() == SCANS_OF_A_USER_MAX) {
                return CompletableFuture.failedFuture(new RejectedExecutionException(
                        "this user already has " + SCANS_OF_A_USER_MAX + " listings of all transactional ids waiting"));
            }
            isFirst = own.isEmpty();
            own.addLast(listing);
        }
        CompletableFuture<List<TransactionalIdOverview>> response =
                listing.done.whenComplete((found, failure) -> nextOf(user).ifPresent(next -> next.stepInTurn("")));
        if (isFirst) {
            listing.stepInTurn("");
        }
        // A caller that cancels its future must not keep the user's next scan from starting.
        return response.copy();
    }

    private synchronized Optional<Listing> nextOf(String user) {
        ArrayDeque<Listing> own = scans.get(user);
        own.removeFirst();
        if (own.isEmpty()) {
            scans.remove(user);
        }
        return Optional.ofNullable(own.peekFirst());
    }

    /** Returns true if it is this step's turn already, so that the caller must run it. */
    private synchronized boolean enqueue(Runnable step) {
        steps.addLast(step);
        return steps.size() == 1;
    }

    private synchronized Optional<Runnable> nextStep() {
        steps.removeFirst();
        return Optional.ofNullable(steps.peekFirst());
    }

    /** One listing in progress. Its steps run sequentially, on any thread. */
    private final class Listing {
        private final TransactionListFilter search;
        private final List<TransactionalIdOverview> found = new ArrayList<>();
        private final CompletableFuture<List<TransactionalIdOverview>> done = new CompletableFuture<>();

        Listing(TransactionListFilter search) {
            this.search = search;
        }

        void stepInTurn(String after) {
            if (!search.isScan() || enqueue(() -> step(after))) {
                step(after);
            }
        }

        void step(String after) {
            slicesAfter.apply(search, after).thenApply(this::take).whenComplete((reached, failure) -> {
                if (search.isScan()) {
                    nextStep().ifPresent(Runnable::run);
                }
                if (failure != null) {
                    done.completeExceptionally(failure);
                } else {
                    reached.ifPresentOrElse(this::stepInTurn, () -> done.complete(found));
                }
            });
        }

        /** Keeps what lies up to the id that all shards have reached, and returns that id unless all are through. */
        private Optional<String> take(List<Slice> slices) {
            Optional<String> reached =
                    slices.stream().flatMap(slice -> slice.stoppedAt().stream()).min(Comparator.naturalOrder());
            slices.stream()
                    .flatMap(slice -> slice.found().stream())
                    .filter(id -> reached.isEmpty() || id.transactionalId().compareTo(reached.get()) <= 0)
                    .sorted(Comparator.comparing(TransactionalIdOverview::transactionalId))
                    .forEachOrdered(found::add);
            if (found.size() > LISTED_MAX) {
                throw new IllegalArgumentException(
                        "this broker has more than " + LISTED_MAX + " such transactional ids; list only the open ones");
            }
            return reached;
        }
    }
}
