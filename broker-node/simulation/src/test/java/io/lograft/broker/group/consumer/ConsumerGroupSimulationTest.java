package io.lograft.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random runs with the seeds of {@link TestSeeds}. Every seed gives the same run each time. */
@Tag("simulation")
class ConsumerGroupSimulationTest {
    private static final long SEEDS = TestSize.of(40, 100);

    @Test
    @Tag("seeded")
    void noRecordIsReadTwiceNoOffsetGoesBackAndNoMemberHangs() {
        int faults = 0;
        for (long seed : TestSeeds.of(SEEDS).toArray()) {
            try {
                faults += new SimGroup(seed, UnaryOperator.identity()).run();
            } catch (RuntimeException failure) {
                throw new AssertionError(
                        "replay with -Dtest=ConsumerGroupSimulationTest -Dtests.seed=" + seed + ": "
                                + failure.getMessage(),
                        failure);
            }
        }
        if (!TestSeeds.isReplay()) {
            assertThat(faults).isPositive();
        }
    }
}
