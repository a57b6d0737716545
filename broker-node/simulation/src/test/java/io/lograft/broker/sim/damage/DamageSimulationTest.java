package io.lograft.broker.sim.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.lograft.broker.sim.SimWorkload;
import io.lograft.broker.sim.world.PlantedMistakes;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Damage to all replicas at once. {@code -Dtests.seed=N} replays one seed, and prints its last events. */
@Tag("simulation")
@Tag("slow")
class DamageSimulationTest {
    @ParameterizedTest
    @EnumSource(
            names = {"PLAIN", "TRANSACTIONS", "COMPACTED", "COMPACTED_TRANSACTIONS", "TIERED", "TIERED_TRANSACTIONS"})
    @Tag("seeded")
    void damageCostsOnlyWhatHasNoIntactCopy(SimWorkload workload) {
        for (long seed : TestSeeds.of(TestSize.of(workload == SimWorkload.PLAIN ? 2 : 1, 30))
                .toArray()) {
            DamageRun run = new DamageRun(seed, workload, DamageMistake.NONE);
            try {
                run.run();
            } catch (RuntimeException failure) {
                throw new AssertionError(
                        workload + " seed " + seed + ": " + failure + "\n" + run.lastEvents(), failure);
            }
        }
    }

    @Test
    void aCompactedLeaderDoesNotCommitAnAbortedTransactionWhenItGivesUpARange() {
        assertThatCode(new DamageRun(37, SimWorkload.COMPACTED_TRANSACTIONS, DamageMistake.NONE)::run)
                .doesNotThrowAnyException();
    }

    @Test
    @Tag("long")
    void aSeedLeadsToTheSameRunEveryTime() {
        assertThat(new DamageRun(1, SimWorkload.TRANSACTIONS, DamageMistake.NONE).run())
                .isEqualTo(new DamageRun(1, SimWorkload.TRANSACTIONS, DamageMistake.NONE).run());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("long")
    void aDeliberateMistakeIsFound(DamageMistake mistake) {
        PlantedMistakes.assertFound(
                mistake, mistake.breaks(), 60, seed -> new DamageRun(seed, SimWorkload.PLAIN, mistake).run());
    }
}
