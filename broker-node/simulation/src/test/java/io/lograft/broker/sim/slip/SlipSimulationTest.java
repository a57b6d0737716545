package io.lograft.broker.sim.slip;

import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each slip of an operator, on one broker or on all. {@code -Dtests.seed=N} replays one seed, and prints its last events. */
@Tag("simulation")
@Tag("slow")
class SlipSimulationTest {
    @ParameterizedTest
    @EnumSource
    @Tag("seeded")
    void aSlipThatIsTakenBackCostsNothing(Slip slip) {
        run(slip, SlipRun::run);
    }

    @Test
    @Tag("seeded")
    void aLogThatAnUncleanElectionHasReplacedIsNotDeletedWhenItReturns() {
        run(Slip.FORGOTTEN_DIRECTORY, SlipRun::runWithUncleanElections);
    }

    private static void run(Slip slip, Consumer<SlipRun> story) {
        for (long seed : TestSeeds.of(TestSize.of(2, 40)).toArray()) {
            SlipRun run = new SlipRun(seed, slip);
            try {
                story.accept(run);
            } catch (RuntimeException failure) {
                throw new AssertionError(slip + " seed " + seed + ": " + failure + "\n" + run.lastEvents(), failure);
            }
        }
    }
}
