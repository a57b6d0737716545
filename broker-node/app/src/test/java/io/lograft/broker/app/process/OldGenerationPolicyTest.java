package io.lograft.broker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.app.process.OldGenerationPolicy.FullCollection;
import org.junit.jupiter.api.Test;

final class OldGenerationPolicyTest {
    private static final long MIB = 1 << 20;
    private static final long HOUR_MS = 3_600_000;

    private final OldGenerationPolicy policy = new OldGenerationPolicy();

    @Test
    void theFirstCollectionComesEarly() {
        FullCollection start = new FullCollection(0, 0, 15 * MIB);

        assertThat(policy.isCollectionDue(HOUR_MS, 110 * MIB, start)).isFalse();
        assertThat(policy.isCollectionDue(1_000, 111 * MIB, start)).isTrue();
    }

    @Test
    void aLargeLiveHeapMustDouble() {
        FullCollection latest = new FullCollection(0, 150, 300 * MIB);

        assertThat(policy.isCollectionDue(HOUR_MS, 599 * MIB, latest)).isFalse();
        assertThat(policy.isCollectionDue(HOUR_MS, 600 * MIB, latest)).isTrue();
    }

    @Test
    void aLongPauseIsRepeatedOnlyForMoreGarbage() {
        FullCollection slow = new FullCollection(0, 300, 40 * MIB);

        assertThat(policy.isCollectionDue(HOUR_MS, 339 * MIB, slow)).isFalse();
        assertThat(policy.isCollectionDue(HOUR_MS, 340 * MIB, slow)).isTrue();
    }

    @Test
    void aBurstSoonAfterAnIdleCollectionDoesNotFillTheHeap() {
        FullCollection idle = new FullCollection(HOUR_MS, 90, 40 * MIB);

        assertThat(policy.isCollectionDue(HOUR_MS + 2_000, 140 * MIB, idle)).isTrue();
    }

    @Test
    void aFloodOfGarbageStopsTheBrokerForAtMostHalfAPercentOfItsTime() {
        FullCollection latest = new FullCollection(0, 0, 15 * MIB);
        long stoppedMs = 0;
        for (long nowMs = 0; nowMs < HOUR_MS; nowMs += 1_000) {
            if (policy.isCollectionDue(nowMs, 600 * MIB, latest)) {
                latest = new FullCollection(nowMs, 100, 40 * MIB);
                policy.collected(latest);
                stoppedMs += latest.pauseMs();
            }
        }

        assertThat(stoppedMs).isEqualTo(HOUR_MS / 200);
    }
}
