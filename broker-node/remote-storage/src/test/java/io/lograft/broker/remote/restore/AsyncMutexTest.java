package io.lograft.broker.remote.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class AsyncMutexTest {
    private final AsyncMutex mutex = new AsyncMutex();

    @Test
    void aTaskWaitsUntilTheEarlierOnesHaveFailedOrThrown() {
        CompletableFuture<String> slow = new CompletableFuture<>();
        CompletableFuture<String> first = mutex.run(() -> slow);
        CompletableFuture<String> second = mutex.run(() -> {
            throw new IllegalStateException("thrown");
        });
        CompletableFuture<String> third = mutex.run(() -> CompletableFuture.completedFuture("third"));
        assertThat(third).isNotDone();

        slow.completeExceptionally(new IllegalStateException("failed"));

        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedExceptionally();
        assertThat(third).isCompletedWithValue("third");
    }
}
