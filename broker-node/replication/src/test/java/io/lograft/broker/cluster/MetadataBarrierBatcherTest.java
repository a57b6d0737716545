package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MetadataBarrierBatcherTest {
    private final ManualLoop time = new ManualLoop();
    private final List<CompletableFuture<Long>> calls = new ArrayList<>();
    private final MetadataBarrierBatcher barrier = new MetadataBarrierBatcher(time.loop(), () -> {
        calls.add(new CompletableFuture<>());
        return calls.getLast();
    });

    @Test
    void allWhoWaitShareOneCall() {
        List<CompletableFuture<Long>> waiting =
                Stream.generate(barrier::pass).limit(5_000).toList();
        time.pass(0);
        calls.getFirst().complete(7L);

        assertThat(calls).hasSize(1);
        assertThat(waiting).allMatch(passed -> passed.resultNow() == 7);
    }

    @Test
    void aCallThatHasBegunDoesNotServeThoseWhoAskLater() {
        CompletableFuture<Long> first = barrier.pass();
        time.pass(0);
        CompletableFuture<Long> later = barrier.pass();
        time.pass(0);
        assertThat(calls).hasSize(1);

        calls.getFirst().completeExceptionally(new IllegalStateException("no controller"));
        assertThat(first).isCompletedExceptionally();
        assertThat(later).isNotDone();
        calls.get(1).complete(8L);
        assertThat(later).isCompletedWithValue(8L);
    }

    @Test
    void aCallThatHangsHoldsUpTheNextOneOnlyBriefly() {
        barrier.pass();
        time.pass(0);
        CompletableFuture<Long> later = barrier.pass();
        time.pass(MetadataBarrierBatcher.TURN_MS_MAX + 1);
        calls.get(1).complete(8L);

        assertThat(later).isCompletedWithValue(8L);
    }
}
