package io.lograft.broker.sim;

import io.lograft.broker.sim.world.PlantedMistakes;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whether the simulation would find a mistake: each {@link Mutation} has to break an invariant or a promise within its
 * number of seeds. A run that only does not come to rest does not count.
 */
@Tag("simulation")
class MutationCheckTest {

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aDeliberateMistakeIsFound(Mutation mutation) {
        PlantedMistakes.assertFound(
                mutation,
                mutation.seedsMax(),
                seed -> Optional.of(failureOf(seed, mutation)).filter(failure -> failure.contains("broken")));
    }

    private static String failureOf(long seed, Mutation mutation) {
        try {
            new SimCluster(seed, mutation, false).run();
            return "";
        } catch (SimulationFailure failure) {
            return String.valueOf(failure.getMessage());
        } catch (IllegalArgumentException | IllegalStateException refusal) {
            // The real code noticed it by itself, and would not go on.
            return "broken: " + refusal.getMessage();
        }
    }
}
