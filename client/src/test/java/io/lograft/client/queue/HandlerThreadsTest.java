package io.lograft.client.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.transport.queue.HandlerSends;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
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

    @Test
    void aPlainHandlerDoesNotReturnBeforeItsSendsEnd() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> HandlerThreads.awaitingSends(delivery -> {
                            var unused = HandlerSends.note(new CompletableFuture<>());
                        })
                        .handle(null))
                .isInstanceOf(InterruptedException.class);
    }

    @Test
    void aStageThatRecoversFromAFailedSendSavesItsHandler() throws Exception {
        sendAndFail(sent -> sent.exceptionally(failure -> "skipped"));
        sendAndFail(sent -> sent.thenApply(String::length).handleAsync((length, failure) -> "skipped"));

        assertThatThrownBy(() -> sendAndFail(sent -> sent.thenApply(String::length)))
                .hasMessage("too large");
        assertThatThrownBy(() -> sendAndFail(sent -> sent.exceptionallyCompose(CompletableFuture::failedFuture)))
                .hasMessage("too large");
    }

    private static void sendAndFail(Function<CompletableFuture<String>, CompletableFuture<?>> stages) throws Exception {
        HandlerThreads.awaitingSends(delivery -> {
                    CompletableFuture<String> sent = new CompletableFuture<>();
                    var unused = stages.apply(HandlerSends.note(sent));
                    sent.completeExceptionally(new IOException("too large"));
                })
                .handle(null);
    }

    @Test
    void aFailedSendFailsItsHandlerUnlessThatHasSeenTheFailure() throws Exception {
        IOException failure = new IOException("too large");
        CompletableFuture<Void> failed = CompletableFuture.failedFuture(failure);

        assertThatThrownBy(() -> HandlerThreads.awaitingSends(delivery -> {
                            var unused = HandlerSends.note(failed);
                        })
                        .handle(null))
                .isSameAs(failure);
        HandlerThreads.awaitingSends(delivery ->
                        assertThatThrownBy(HandlerSends.note(failed)::join).hasCause(failure))
                .handle(null);
        assertThat(HandlerSends.note(failed)).as("outside a handler").isSameAs(failed);
    }
}
