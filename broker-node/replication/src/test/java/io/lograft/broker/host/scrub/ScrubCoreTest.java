package io.lograft.broker.host.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.invariant.BrokenInvariantException;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The order and the interval of the scrub's steps. */
final class ScrubCoreTest {
    private static final PartitionId FIRST = new PartitionId(new TopicId(1, 1), 0);
    private static final PartitionId SECOND = new PartitionId(new TopicId(1, 1), 1);
    private static final long INTERVAL_MS = 1_000_000;

    private List<PartitionId> replicas = List.of(FIRST);
    private ScrubCore core = new ScrubCore(() -> replicas.stream(), INTERVAL_MS, 0, ScrubProgress.NONE);
    private long nowMs = 1;

    @Test
    void aPassDoesNotChaseAGrowingLogAndTheNextWaitsForItsInterval() {
        next();
        core.verified(5, 10);
        next();
        core.verified(10, 50);
        assertThat(next()).isEmpty();
        restart(core.progress().lines());
        assertThat(next()).isEmpty();
        nowMs += INTERVAL_MS;
        assertThat(next()).contains(new ScrubProgress.Point(FIRST, 0));
    }

    @Test
    void aPassSkipsAStoppedReplicaAndContinuesAfterARestart() {
        replicas = List.of(FIRST, SECOND);
        next();
        core.skip();
        assertThat(next()).contains(new ScrubProgress.Point(SECOND, 0));
        core.verified(3, 10);
        restart(core.progress().lines());
        assertThat(next()).contains(new ScrubProgress.Point(SECOND, 3));
    }

    @Test
    void theFirstPassWaitsForItsDelay() {
        core = new ScrubCore(replicas::stream, INTERVAL_MS, 2, ScrubProgress.NONE);
        assertThat(next()).isEmpty();
        nowMs++;
        assertThat(next()).isPresent();
    }

    @Test
    void damageThatAReleasedVersionHasRecordedStartsANewPass() {
        restart(List.of("1", "1", "repair " + FIRST.topic() + " 0 7 8"));
        assertThat(next()).contains(new ScrubProgress.Point(FIRST, 0));
    }

    @Test
    void aSecondResultOfOneStepCannotSkipBatches() {
        next();
        core.verified(5, 10);
        assertThatThrownBy(() -> core.verified(10, 10)).isInstanceOf(BrokenInvariantException.class);
    }

    @Test
    void aStepWithoutAResultIsRepeated() {
        next();
        core.verified(5, 10);
        assertThat(next()).contains(new ScrubProgress.Point(FIRST, 5));
        assertThat(next()).contains(new ScrubProgress.Point(FIRST, 5));
        core.verified(10, 10);
        assertThat(next()).isEmpty();
    }

    @Test
    void aResultBetweenPassesIsRefused() {
        replicas = List.of();
        assertThat(next()).isEmpty();
        assertThatThrownBy(core::skip).hasMessageContaining("RESTING");
    }

    private Optional<ScrubProgress.Point> next() {
        return core.next(nowMs, nowMs);
    }

    private void restart(List<String> stored) {
        core = new ScrubCore(
                replicas::stream, INTERVAL_MS, 0, ScrubProgress.parse(stored).orElseThrow());
    }

    @Test
    void aPassIsOverdueOnlyForTheTimeInWhichItCouldRun() {
        ScrubConfig hourly = new ScrubConfig(1 << 20, 3_600_000);
        ScrubProgress begun = new ScrubProgress(1_000, 0, Optional.empty());

        assertThat(hourly.overdueMs(begun, 3_606_000, 86_400_000)).isEqualTo(5_000);
        assertThat(hourly.overdueMs(begun, 86_400_000, 60_000))
                .as("after a long stop")
                .isZero();
        assertThat(ScrubConfig.OFF.overdueMs(begun, 86_400_000, 86_400_000)).isZero();
    }
}
