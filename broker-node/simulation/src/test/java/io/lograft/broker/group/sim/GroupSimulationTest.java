package io.lograft.broker.group.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Groups under faults, by seed: always the same ones, unless {@code -Dtests.seed=N} asks for one or {@code -Dtests.seeds=N}
 * for that many. {@code -Dsim.trace=N} sets how many events are printed with a failure.
 */
@Tag("simulation")
class GroupSimulationTest {
    private static final int FIXED_SEEDS = TestSize.of(40, 250);
    private static final int MIGRATION_SEEDS = 12;
    private static final List<SimKind> KINDS = SimGroupClients.ALL_KINDS;

    @Test
    @Tag("seeded")
    void noSeedBreaksAPromise() {
        runSeeds("groups", KINDS, FIXED_SEEDS);
    }

    @Test
    @Tag("seeded")
    void noSeedBreaksAPromiseWhileGroupsChangeTheirProtocol() {
        runSeeds("migrating groups", SimMigratingKind.ALL, MIGRATION_SEEDS);
    }

    private static void runSeeds(String name, List<SimKind> kinds, int fixedSeeds) {
        if (TestSeeds.isReplay()) {
            long only = TestSeeds.one();
            System.out.println(name + ": seed " + only + ": " + run(only, kinds));
        } else {
            TestSeeds seeds = TestSeeds.of(fixedSeeds);
            seeds.stream().forEach(seed -> run(seed, kinds));
            System.out.println(name + ": " + seeds.count() + " seeds from " + seeds.first() + " on");
        }
    }

    @Test
    @Tag("seeded")
    @Tag("long")
    void aSeedLeadsToTheSameRunEveryTime() {
        assumeThat(TestSeeds.isReplay()).as("a single seed was asked for").isFalse();
        for (long seed : TestSeeds.of(4).toArray()) {
            assertThat(new SimGroups(seed, KINDS, GroupMutation.NONE, false).run())
                    .isEqualTo(new SimGroups(seed, KINDS, GroupMutation.NONE, true).run());
        }
    }

    /** A failure tells how to replay it, and what happened last. */
    private static String run(long seed, List<SimKind> kinds) {
        try {
            return new SimGroups(seed, kinds, GroupMutation.NONE, false).run();
        } catch (RuntimeException first) {
            SimGroups again = new SimGroups(seed, kinds, GroupMutation.NONE, true);
            String second = "nothing: the run is not deterministic";
            try {
                again.run();
            } catch (RuntimeException failure) {
                second = failure.toString();
            }
            return fail(
                    "seed " + seed + ": " + first + "\nreplay with: make sim SEED=" + seed + "\nthe replay ends with "
                            + second + " after\n" + again.lastEvents(),
                    first);
        }
    }
}
