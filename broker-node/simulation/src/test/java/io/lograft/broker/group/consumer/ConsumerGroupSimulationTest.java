package io.lograft.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.sim.world.SeedRange;
import io.lograft.testing.TestSize;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random runs with fixed seeds; {@code -Dgroup.seed=N} replays one, {@code -Dgroup.seeds=N} runs the first N, and
 * {@code -Dsim.first=N} begins with another seed. Every seed gives the same run each time.
 */
@Tag("simulation")
class ConsumerGroupSimulationTest {
    private static final long SEEDS = Long.getLong("group.seeds", TestSize.of(40, 100));

    @Test
    void nothingIsReadTwiceNothingGoesBackAndNobodyHangs() {
        Long only = Long.getLong("group.seed");
        SeedRange seeds = only == null ? new SeedRange(Long.getLong("sim.first", 0), SEEDS) : new SeedRange(only, 1);
        int faults = 0;
        for (long seed = seeds.first(); seeds.contains(seed); seed++) {
            try {
                faults += new SimGroup(seed, UnaryOperator.identity()).run();
            } catch (RuntimeException failure) {
                throw new AssertionError(
                        "replay with -Dtest=ConsumerGroupSimulationTest -Dgroup.seed=" + seed + ": "
                                + failure.getMessage(),
                        failure);
            }
        }
        assertThat(faults).isPositive();
    }
}
