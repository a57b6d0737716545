package io.lograft.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When the stages that depend on a failed send count as its handling. */
@Timeout(20)
class HandlerSendTrackerTest {
    private final HandlerSendTracker sends = HandlerSendTracker.create(1);
    private final IOException failure = new IOException("too large");
    /** The tasks of an executor that the sending thread runs itself. */
    private final List<Runnable> tasks = new ArrayList<>();

    private CompletableFuture<String> failed;

    @BeforeEach
    void failASend() {
        sends.followThisThread();
        failed = HandlerSendTracker.track(CompletableFuture.failedFuture(failure));
    }

    @AfterEach
    void close() {
        sends.close();
    }

    @Test
    void aStageThatDoesNotEndHasNotHandledTheFailure() {
        var _ = failed.handleAsync((_, _) -> "recovered", tasks::add);

        assertThatThrownBy(sends::await).isInstanceOf(ExecutionException.class).hasCause(failure);
    }

    @Test
    void aSendIsForgottenWithoutAWaitOnceAStageHasRecovered() {
        var _ = failed.thenApply(String::strip).handleAsync((_, _) -> "recovered", tasks::add);
        assertThat(sends.isSettled()).isFalse();

        tasks.forEach(Runnable::run);

        assertThat(sends.isSettled()).isTrue();
    }
}
