package io.lograft.broker.remote.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.Clock;
import org.junit.jupiter.api.Test;

final class DeletionGracePeriodTest implements Clock {
    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 24 * HOUR_MS;
    private static final long BEGIN_MS = 1_700_000_000_000L;

    private long nowMs = 5;
    private long wallMs = BEGIN_MS;

    @Test
    void aJumpAheadDoesNotShortenIt() {
        DeletionGracePeriod period = DeletionGracePeriod.seen(7 * DAY_MS, BEGIN_MS, this);
        wallMs += 30 * DAY_MS;

        assertEndsAfter(7 * DAY_MS, period);
    }

    @Test
    void aBrokerThatStartsWaitsForWhatIsLeft() {
        wallMs += 2 * DAY_MS;

        assertEndsAfter(5 * DAY_MS, DeletionGracePeriod.seen(7 * DAY_MS, BEGIN_MS, this));
    }

    @Test
    void aBrokerThatStartsAfterItsEndStillWaits() {
        wallMs += 30 * DAY_MS;

        assertEndsAfter(12 * HOUR_MS, DeletionGracePeriod.seen(DAY_MS, BEGIN_MS, this));
        assertEndsAfter(HOUR_MS, DeletionGracePeriod.seen(HOUR_MS, BEGIN_MS, this));
    }

    @Test
    void aClockThatIsPutRightInTimeRestoresAllOfIt() {
        wallMs += 30 * DAY_MS;
        DeletionGracePeriod period = DeletionGracePeriod.seen(DAY_MS, BEGIN_MS, this);
        wallMs -= 30 * DAY_MS;

        assertEndsAfter(DAY_MS, period);
    }

    @Test
    void theShortestIsOverAtOnceAndTheLongestNever() {
        assertThat(DeletionGracePeriod.seen(0, BEGIN_MS, this).isOver(this)).isTrue();
        assertThat(DeletionGracePeriod.seen(Long.MAX_VALUE, BEGIN_MS, this).endMs())
                .isEqualTo(Long.MAX_VALUE);
    }

    private void assertEndsAfter(long ms, DeletionGracePeriod period) {
        pass(ms - 1);
        assertThat(period.isOver(this)).isFalse();
        pass(1);
        assertThat(period.isOver(this)).isTrue();
    }

    private void pass(long ms) {
        nowMs += ms;
        wallMs += ms;
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public long wallMs() {
        return wallMs;
    }
}
