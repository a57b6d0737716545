package io.lograft.broker.sim.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.sim.SimWorkload;
import io.lograft.broker.sim.world.PlantedMistakes;
import io.lograft.broker.sim.world.TracedLog;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Crashes of any brokers with a fault of one disk. {@code -Dtests.seed=N} replays one seed, and prints its last events. */
@Tag("simulation")
@Tag("slow")
class CrashSimulationTest {
    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "TRANSACTIONS", "COMPACTED", "TIERED"})
    @Tag("seeded")
    void noAcknowledgedRecordIsLostAndNoOperatorIsNeeded(SimWorkload workload) {
        for (long seed : TestSeeds.of(TestSize.of(workload == SimWorkload.PLAIN ? 3 : 1, 90))
                .toArray()) {
            CrashRun run = new CrashRun(seed, workload, ElectionMistake.NONE);
            try {
                run.run();
            } catch (RuntimeException failure) {
                throw new AssertionError(
                        workload + " seed " + seed + ": " + failure + "\n" + run.lastEvents(), failure);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "TRANSACTIONS", "COMPACTED", "TIERED"})
    @Tag("seeded")
    @Tag("long")
    void aLackOfDescriptorsIsNeitherDamageNorAFailedDisk(SimWorkload workload) {
        List<String> logged = new ArrayList<>();
        for (long seed : TestSeeds.of(TestSize.of(1, 30)).toArray()) {
            CrashRun run = new CrashRun(seed, workload, ElectionMistake.NONE);
            try {
                logged.addAll(TracedLog.warningsOf(run::runWithShortages));
            } catch (RuntimeException failure) {
                throw new AssertionError(
                        workload + " seed " + seed + ": " + failure + "\n" + run.lastEvents(), failure);
            }
            assertThat(logged).as("the errors of seed %d", seed).noneMatch(line -> line.startsWith("ERROR"));
        }
        assertThat(logged).anyMatch(line -> line.contains("stops until it can open its files"));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("long")
    void aDeliberateMistakeIsFound(ElectionMistake mistake) {
        PlantedMistakes.assertFound(
                mistake, mistake.breaks(), 150, seed -> new CrashRun(seed, SimWorkload.PLAIN, mistake).run());
    }
}
