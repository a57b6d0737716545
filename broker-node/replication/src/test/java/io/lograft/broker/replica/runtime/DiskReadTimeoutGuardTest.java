package io.lograft.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class DiskReadTimeoutGuardTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final DiskReadTimeoutGuard guard =
            new DiskReadTimeoutGuard(Runnable::run, Runnable::run, 2 << 20, nowNs::get);

    @Test
    void aQuickReadDoesNotMakeASlowDiskSilent() {
        assertThat(isSilentAfter(700)).isTrue();
        assertThat(isSilentAfter(0)).isFalse();

        assertThat(isSilentAfter(700)).isFalse();
    }

    @Test
    void abandonedReadsAreNeitherRunNorMeasured() {
        assertThat(isSilentAfter(700)).isTrue();
        for (int i = 0; i < 100; i++) {
            assertThat(guard.start(1, () -> true, () -> nowNs.set(-1))).isCompletedWithValue(0L);
            guard.release(1);
        }

        assertThat(nowNs.get()).isPositive();
        assertThat(isSilentAfter(700)).isFalse();
    }

    @Test
    void theTimeoutReturnsToItsMinimumAfterAHang() {
        assertThat(isSilentAfter(3_600_000)).isTrue();
        for (int i = 0; i < 20; i++) {
            assertThat(isSilentAfter(0)).isFalse();
        }

        assertThat(isSilentAfter(500)).isTrue();
    }

    @Test
    void aReadWaitsUntilEarlierResultsLeaveRoom() {
        assertThat(guard.start(2 << 20, () -> false, () -> {})).isDone();
        CompletableFuture<Long> second = guard.start(1 << 20, () -> false, () -> {});
        assertThat(second).isNotDone();
        assertThat(guard.untakenBytes()).isEqualTo(2 << 20);

        guard.release(2 << 20);

        assertThat(second).isDone();
        assertThat(guard.untakenBytes()).isEqualTo(1 << 20);
    }

    /** Runs a read that takes so long, and returns whether the disk was silent at its end. */
    private boolean isSilentAfter(long ms) {
        AtomicBoolean isSilent = new AtomicBoolean();
        guard.startAndWait(() -> {
                    nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
                    isSilent.set(guard.isSilent());
                })
                .join();
        return isSilent.get();
    }
}
