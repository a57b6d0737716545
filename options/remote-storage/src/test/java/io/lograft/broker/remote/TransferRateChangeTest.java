package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.broker.remote.store.RemoteTransferRateLimiter;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class TransferRateChangeTest {
    private final ManualLoop time = new ManualLoop();
    private final RemoteTransferRateLimiter limiter = new RemoteTransferRateLimiter(100 << 20);

    @Test
    void aLowerRateDoesNotChargeEarlierTransfersAgain() {
        assertThat(limiter.turn(64 << 20, time.loop())).isDone();
        time.pass(10_000);

        limiter.limitTo(1 << 20);

        assertThat(limiter.turn(1 << 20, time.loop())).isDone();
        CompletableFuture<Void> next = limiter.turn(1, time.loop());
        time.pass(900);
        assertThat(next).isNotDone();
        time.pass(200);
        assertThat(next).isDone();
    }
}
