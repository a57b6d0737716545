package io.lograft.broker.group.consumer;

import io.lograft.broker.sim.world.PlantedMistakes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation finds mistakes that were made on purpose, within as many seeds as it runs. */
@Tag("simulation")
@Tag("slow")
class MistakeCheckTest {
    private static final long SEEDS = 300;

    @ParameterizedTest
    @EnumSource(Mistake.class)
    void isFound(Mistake mistake) {
        PlantedMistakes.assertFound(
                mistake, mistake.breaks(), SEEDS, seed -> new SimGroup(seed, mistake::around).run());
    }
}
