package io.lograft.client.queue;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HandlerThreadsTest {
    @Test
    void anAsyncHandlerFailsAsItsStageDoes() {
        IOException failure = new IOException("down");

        assertThatThrownBy(() -> HandlerThreads.awaiting(delivery -> CompletableFuture.failedStage(failure))
                        .handle(null))
                .isSameAs(failure);
        assertThatThrownBy(() -> HandlerThreads.awaiting(delivery -> null).handle(null))
                .hasMessageContaining("no stage");
    }

    @Test
    void anAsyncHandlerDoesNotReturnBeforeItsStageEnds() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> HandlerThreads.awaiting(delivery -> new CompletableFuture<>())
                        .handle(null))
                .isInstanceOf(InterruptedException.class);
    }
}
