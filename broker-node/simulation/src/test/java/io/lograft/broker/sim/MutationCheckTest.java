package io.lograft.broker.sim;

import io.lograft.broker.sim.world.PlantedMistakes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whether the simulation would find a mistake: each {@link Mutation} has to break the invariant that it names within its
 * number of seeds. A run that only does not come to rest does not count.
 */
@Tag("simulation")
@Tag("long")
class MutationCheckTest {

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aDeliberateMistakeIsFound(Mutation mutation) {
        PlantedMistakes.assertFound(
                mutation, mutation.breaks(), mutation.seedsMax(), seed -> new SimCluster(seed, mutation, false).run());
    }
}
