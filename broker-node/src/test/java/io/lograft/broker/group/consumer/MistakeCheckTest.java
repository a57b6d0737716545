package io.lograft.broker.group.consumer;

import io.lograft.broker.sim.world.PlantedMistakes;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation finds mistakes that were made on purpose, within as many seeds as it runs. */
@Tag("simulation")
class MistakeCheckTest {
    private static final long SEEDS = 300;

    @ParameterizedTest
    @EnumSource(Mistake.class)
    void isFound(Mistake mistake) {
        PlantedMistakes.assertFound(mistake, SEEDS, seed -> run(seed, mistake));
    }

    private static Optional<String> run(long seed, Mistake mistake) {
        try {
            new SimGroup(seed, mistake::around).run();
            return Optional.empty();
        } catch (SimulationFailure failure) {
            return Optional.of(failure.getMessage());
        }
    }
}
