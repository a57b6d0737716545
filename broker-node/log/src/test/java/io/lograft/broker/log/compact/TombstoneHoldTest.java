package io.lograft.broker.log.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TombstoneHoldTest {
    private static final BrokerId PEER = new BrokerId(2);
    private static final long HORIZON_MS = 1_000_000;
    private static final long RETENTION_MS = 500_000;
    private static final long CLEANED_TO = 100;

    private final TombstoneHold hold = new TombstoneHold();

    @BeforeEach
    void enable() {
        hold.enable();
    }

    @Test
    void peersAreAskedOnlyWhenAHorizonHasPassed() {
        assertThat(hold.nextRequest(HORIZON_MS, HORIZON_MS - 1)).isEmpty();
        assertThat(hold.releases(HORIZON_MS)).isFalse();
        assertThat(hold.nextRequest(HORIZON_MS, HORIZON_MS)).hasValue(0);

        answer(OptionalLong.of(70), HORIZON_MS);

        assertThat(hold.releases(HORIZON_MS)).isTrue();
        assertThat(hold.appliedBelow()).isEqualTo(70);
        assertThat(hold.nextRequest(HORIZON_MS, 2 * HORIZON_MS)).isEmpty();
        assertThat(hold.releases(HORIZON_MS + 1)).as("a later horizon").isFalse();
    }

    @Test
    void aPeerThatAnswersHoldsTombstonesUntilItHasAppliedThem() {
        hold.compacted(90);
        assertThat(hold.nextRequest(HORIZON_MS, HORIZON_MS)).hasValue(90);

        answer(OptionalLong.of(89), HORIZON_MS + 3 * RETENTION_MS);
        assertThat(hold.releases(HORIZON_MS)).isFalse();

        answer(OptionalLong.of(90), HORIZON_MS + 11 * RETENTION_MS);
        assertThat(hold.releases(HORIZON_MS)).isTrue();
    }

    @Test
    void aPeerIsIgnoredOnceItHasBeenSilentForTheRetentionTime() {
        long firstAskedMs = 5 * HORIZON_MS;
        hold.nextRequest(HORIZON_MS, firstAskedMs);
        answer(OptionalLong.empty(), firstAskedMs + RETENTION_MS - 1);
        assertThat(hold.appliedBelow()).isZero();

        long answeredMs = firstAskedMs + RETENTION_MS;
        answer(OptionalLong.of(70), answeredMs);
        answer(OptionalLong.empty(), answeredMs + RETENTION_MS - 1);
        assertThat(hold.appliedBelow()).isEqualTo(70);

        answer(OptionalLong.empty(), answeredMs + RETENTION_MS);
        assertThat(hold.appliedBelow()).isEqualTo(CLEANED_TO);
    }

    @Test
    void aPeerThatCannotCompactIsIgnoredAfterAnHour() {
        hold.nextRequest(HORIZON_MS, HORIZON_MS);
        answer(OptionalLong.of(70), HORIZON_MS);
        answer(OptionalLong.of(70), HORIZON_MS + 3_599_999);
        assertThat(hold.appliedBelow()).isEqualTo(70);

        answer(OptionalLong.of(70), HORIZON_MS + 3_600_000);
        assertThat(hold.appliedBelow()).isEqualTo(CLEANED_TO);
    }

    @Test
    void requestsBecomeRarerWhileAPeerIsBehind() {
        long requests = LongStream.range(0, 3_600)
                .filter(second -> hold.nextRequest(HORIZON_MS, HORIZON_MS + second * 1_000)
                        .isPresent())
                .count();

        assertThat(requests).isBetween(60L, 70L);
    }

    private void answer(OptionalLong cleanedTo, long nowMs) {
        hold.answered(Map.of(PEER, cleanedTo), CLEANED_TO, RETENTION_MS, nowMs);
    }
}
