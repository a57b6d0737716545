package io.lograft.broker.group.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.sim.world.PlantedMistakes;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whether the simulation would find a mistake: each {@link GroupMutation} has to be found within its number of seeds. */
@Tag("simulation")
class GroupMutationTest {

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aDeliberateMistakeIsFound(GroupMutation mutation) {
        PlantedMistakes.assertFound(
                mutation,
                mutation.seedsMax(),
                seed -> Optional.of(failureOf(seed, mutation)).filter(failure -> failure.startsWith("broken")));
    }

    private static String failureOf(long seed, GroupMutation mutation) {
        try {
            new SimGroups(seed, mutation.kinds(), mutation, false).run();
            return "";
        } catch (SimulationFailure failure) {
            return String.valueOf(failure.getMessage());
        } catch (IllegalStateException failure) {
            // The shard has this check itself.
            assertThat(failure).hasMessageEndingWith("was answered twice");
            return "broken: " + failure.getMessage();
        }
    }
}
