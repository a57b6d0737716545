package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.PlantedMistakes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whether the combined simulation would find a mistake: each has to break the invariant that it names. */
@Tag("simulation")
@Tag("long")
class CombinedMistakeTest {
    private static final int SEEDS_MAX = 300;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aDeliberateMistakeIsFound(CombinedMistake mistake) {
        PlantedMistakes.assertFound(
                mistake, mistake.breaks(), SEEDS_MAX, seed -> new CombinedRun(seed, mistake, false).run());
    }
}
