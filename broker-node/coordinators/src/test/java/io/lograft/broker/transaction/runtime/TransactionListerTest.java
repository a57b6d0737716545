package io.lograft.broker.transaction.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.transaction.TransactionListFilter;
import io.lograft.broker.transaction.TransactionListFilter.Slice;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Listings against shards whose answers each test gives by hand. */
final class TransactionListerTest {
    private static final TransactionListFilter ALL = new TransactionListFilter(false, Set.of(), any -> true);

    private record Step(String after, CompletableFuture<List<Slice>> answer) {}

    private final ArrayDeque<Step> asked = new ArrayDeque<>();
    private final TransactionLister listings = new TransactionLister((search, after) -> {
        asked.addLast(new Step(after, new CompletableFuture<>()));
        return asked.getLast().answer();
    });

    @Test
    void slicesOfSeveralShardsGiveEachIdOnceAndInOrder() {
        var listed = listings.list("ann", ALL);

        answer("", slice("e", "a", "e"), slice("c", "b", "c"));
        answer("c", slice(null, "e", "f"), slice(null, "d"));

        assertThat(listed.getNow(List.of()))
                .extracting(TransactionalIdOverview::transactionalId)
                .containsExactly("a", "b", "c", "d", "e", "f");
    }

    @Test
    void usersTakeTurnsAndTheScansOfOneFollowEachOther() {
        var first = listings.list("ann", ALL);
        var second = listings.list("ann", ALL);
        var other = listings.list("bob", ALL);

        answer("", slice("a", "a"));
        answer("", slice(null));
        assertThat(other).isCompleted();
        asked.removeFirst().answer().completeExceptionally(new TimeoutException());
        assertThat(first).isCompletedExceptionally();
        answer("", slice(null));
        assertThat(second).isCompleted();
    }

    @Test
    void tooManyScansAreRefusedAndHoldUpNoListingOfOpenTransactions() {
        for (int i = 0; i < TransactionLister.SCANS_OF_A_USER_MAX; i++) {
            assertThat(listings.list("ann", ALL)).isNotDone();
        }
        assertThatThrownBy(() -> listings.list("ann", ALL).getNow(null))
                .hasCauseInstanceOf(RejectedExecutionException.class);

        var open = listings.list("ann", new TransactionListFilter(true, Set.of(), any -> true));
        asked.removeLast().answer().complete(List.of());
        assertThat(open).isCompleted();
    }

    @Test
    void aListingStopsAtItsLimit() {
        var listed = listings.list("ann", ALL);

        answer("", new Slice(Collections.nCopies(TransactionLister.LISTED_MAX, idle("a")), Optional.of("a")));
        answer("a", slice("b", "b"));

        assertThatThrownBy(() -> listed.getNow(null)).hasCauseInstanceOf(IllegalArgumentException.class);
        assertThat(asked).isEmpty();
    }

    private void answer(String after, Slice... slices) {
        assertThat(asked).extracting(Step::after).containsExactly(after);
        asked.removeFirst().answer().complete(List.of(slices));
    }

    private static Slice slice(String stoppedAt, String... ids) {
        return new Slice(Stream.of(ids).map(TransactionListerTest::idle).toList(), Optional.ofNullable(stoppedAt));
    }

    private static TransactionalIdOverview idle(String id) {
        return new TransactionalIdOverview(
                id,
                new TransactionalProducerIdAndEpoch(1, (short) 0),
                TransactionalIdOverview.State.EMPTY,
                1,
                -1,
                0,
                List.of());
    }
}
