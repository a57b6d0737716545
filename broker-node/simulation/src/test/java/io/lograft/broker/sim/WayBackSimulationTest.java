package io.lograft.broker.sim;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.PlantedMistakes;
import io.lograft.testing.TestSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The way back skips no input, and the simulation of it would notice if it did. */
@Tag("simulation")
class WayBackSimulationTest {
    private static final int SEEDS = 5_000;

    @Test
    @Tag("seeded")
    void noSeedSkipsAnInput() {
        TestSeeds.of(SEEDS).stream()
                .forEach(seed -> assertThatCode(() -> new WayBackRun(seed, WayBackRun.WayBackMistake.NONE).run())
                        .as("seed " + seed)
                        .doesNotThrowAnyException());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aDeliberateMistakeIsFound(WayBackRun.WayBackMistake mistake) {
        PlantedMistakes.assertFound(
                mistake, Invariant.NO_INPUT_SKIPPED_AFTER_WAY_BACK, SEEDS, seed -> new WayBackRun(seed, mistake).run());
    }
}
