package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnreachableControllerDetectorTest {
    private static final int STEP_MS = 250;

    private final UnreachableControllerDetector watch = new UnreachableControllerDetector(2_000);
    private long nowMs = 1_000_000;

    /** When it wants to hand over within so many milliseconds, counted from now. */
    private List<Long> handOvers(long withinMs, boolean isController, boolean isReached, boolean hasSuccessor) {
        List<Long> times = new ArrayList<>();
        long startMs = nowMs;
        for (; nowMs < startMs + withinMs; nowMs += STEP_MS) {
            if (watch.observe(isController, isReached, hasSuccessor, nowMs)) {
                times.add(nowMs - startMs);
            }
        }
        return times;
    }

    @Test
    void aLeaderWhomOthersReachStays() {
        assertThat(handOvers(60_000, true, true, true)).isEmpty();
    }

    @Test
    void aLeaderWithoutASuccessorStays() {
        assertThat(handOvers(60_000, true, false, false)).isEmpty();
    }

    @Test
    void aVoterThatDoesNotLeadHasNothingToHandOver() {
        assertThat(handOvers(60_000, false, false, true)).isEmpty();
    }

    @Test
    void anUnreachableLeaderHandsOverWithGrowingBackoff() {
        assertThat(handOvers(15_000, true, false, true)).containsExactly(2_000L, 6_000L, 14_000L);
    }

    @Test
    void eachElectionRestartsTheTimeout() {
        assertThat(handOvers(1_750, true, false, true)).isEmpty();
        assertThat(handOvers(250, false, false, true)).isEmpty();
        assertThat(handOvers(2_250, true, false, true)).containsExactly(2_000L);
    }

    @Test
    void oneThatWasReachedSinceIsAsQuickAsTheFirstTime() {
        assertThat(handOvers(15_000, true, false, true)).hasSize(3);
        assertThat(handOvers(250, true, true, true)).isEmpty();
        assertThat(handOvers(2_250, true, false, true)).containsExactly(2_000L);
    }
}
