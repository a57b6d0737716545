package io.lograft.client.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.transport.HandlerSendTracker;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class QueueConsumerHandlerThreadsTest {
    @Test
    void anAsyncHandlerFailsAsItsStageDoes() {
        IOException failure = new IOException("down");

        assertThatThrownBy(
                        () -> QueueConsumerHandlerThreads.awaiting(delivery -> CompletableFuture.failedStage(failure))
                                .handle(null))
                .isSameAs(failure);
        assertThatThrownBy(() ->
                        QueueConsumerHandlerThreads.awaiting(delivery -> null).handle(null))
                .hasMessageContaining("no stage");
    }

    @Test
    void anAsyncHandlerDoesNotReturnBeforeItsStageEnds() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> QueueConsumerHandlerThreads.awaiting(delivery -> new CompletableFuture<>())
                        .handle(null))
                .isInstanceOf(InterruptedException.class);
    }

    @Test
    void aPlainHandlerDoesNotReturnBeforeItsSendsEnd() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> QueueConsumerHandlerThreads.awaitingSends(delivery -> {
                            var unused = HandlerSendTracker.track(new CompletableFuture<>());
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

    @Test
    void aHandlerThatStopsWaitingHasNotSeenTheFailure() {
        assertThatThrownBy(() -> sendAndFail(sent -> {
                    assertThatThrownBy(() -> sent.get(0, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
                    return sent;
                }))
                .hasMessage("too large");
        assertThatThrownBy(() -> sendAndFail(sent -> {
                    Thread.currentThread().interrupt();
                    assertThatThrownBy(sent::get).isInstanceOf(InterruptedException.class);
                    return sent;
                }))
                .hasMessage("too large");
        assertThatThrownBy(() -> sendAndFail(sent -> {
                    sent.complete("as completeOnTimeout does");
                    return sent;
                }))
                .hasMessage("too large");
    }

    private static void sendAndFail(Function<CompletableFuture<String>, CompletableFuture<?>> stages) throws Exception {
        QueueConsumerHandlerThreads.awaitingSends(delivery -> {
                    CompletableFuture<String> sent = new CompletableFuture<>();
                    var unused = stages.apply(HandlerSendTracker.track(sent));
                    sent.completeExceptionally(new IOException("too large"));
                })
                .handle(null);
    }

    @Test
    void aFailedSendFailsItsHandlerUnlessThatHasSeenTheFailure() throws Exception {
        IOException failure = new IOException("too large");
        CompletableFuture<Void> failed = CompletableFuture.failedFuture(failure);

        assertThatThrownBy(() -> QueueConsumerHandlerThreads.awaitingSends(delivery -> {
                            var unused = HandlerSendTracker.track(failed);
                        })
                        .handle(null))
                .isSameAs(failure);
        QueueConsumerHandlerThreads.awaitingSends(delivery -> assertThatThrownBy(HandlerSendTracker.track(failed)::join)
                        .hasCause(failure))
                .handle(null);
        assertThat(HandlerSendTracker.track(failed)).as("outside a handler").isSameAs(failed);
    }
}
