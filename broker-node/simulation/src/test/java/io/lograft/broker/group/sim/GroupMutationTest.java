package io.lograft.broker.group.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.PlantedMistakes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whether the simulation would find a mistake: each {@link GroupMutation} has to be found within its number of seeds. */
@Tag("simulation")
@Tag("slow")
class GroupMutationTest {

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aDeliberateMistakeIsFound(GroupMutation mutation) {
        PlantedMistakes.assertFound(mutation, mutation.breaks(), mutation.seedsMax(), seed -> run(seed, mutation));
    }

    private static void run(long seed, GroupMutation mutation) {
        try {
            new SimGroups(seed, mutation.kinds(), mutation, false).run();
        } catch (IllegalStateException failure) {
            // The shard has this check itself.
            assertThat(failure).hasMessageEndingWith("was answered twice");
            throw Invariant.ANSWERED_ONCE.broken(failure.getMessage());
        }
    }
}
