package io.lograft.broker.sim.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * All features together, by seed: always the same ones, unless {@code -Dtests.seed=N} asks for one or {@code -Dtests.seeds=N}
 * for that many. {@code -Dsim.mistake=NAME} plants a mistake, and {@code -Dsim.trace=N} sets how many events
 * of a failed run are kept.
 */
@Tag("simulation")
@Tag("slow")
class CombinedSimulationTest {
    private static final int FIXED_SEEDS = TestSize.of(4, 18);
    private static final Path TRACES = Path.of("target/combined");

    private final Tally tally = new Tally();
    private final SortedMap<Long, String> failures = new ConcurrentSkipListMap<>();

    @Test
    @Tag("seeded")
    void noSeedBreaksAPromiseAndEverythingHappens() {
        TestSeeds seeds = TestSeeds.of(FIXED_SEEDS);
        long startNs = System.nanoTime();

        long cpuNs =
                seeds.stream().parallel().map(seed -> cpuNsOf(() -> run(seed))).sum();

        System.out.printf(
                Locale.ROOT,
                "combined simulation: %d seeds from %d on, in %.0f s, with %d ms of CPU time each: %s%n",
                seeds.count(),
                seeds.first(),
                (System.nanoTime() - startNs) / 1e9,
                cpuNs / 1_000_000 / seeds.count(),
                tally.counts());
        assertThat(failures.values())
                .withFailMessage(() -> String.join("\n", failures.values())
                        + "\nreplay one with: make sim-combined SEED=N\ntheir last events are in " + TRACES)
                .isEmpty();
        // The committed seeds are known to have each event. As many fresh ones may miss a rare event by chance.
        long countedSeeds = seeds.first() == TestSeeds.committed() ? seeds.count() : seeds.count() / 4;
        assertThat(tally.missingAfter(countedSeeds)).as("what never happened").isEmpty();
    }

    @Test
    @Tag("long")
    void aSeedLeadsToTheSameRunEveryTime() {
        assumeThat(TestSeeds.isReplay()).as("a single seed was asked for").isFalse();

        assertThat(new CombinedRun(1, CombinedMistake.NONE, false).run())
                .isEqualTo(new CombinedRun(1, CombinedMistake.NONE, true).run());
    }

    private static long cpuNsOf(Runnable work) {
        long beforeNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        work.run();
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - beforeNs;
    }

    private void run(long seed) {
        CombinedMistake mistake = CombinedMistake.valueOf(System.getProperty("sim.mistake", "NONE"));
        try {
            Tally ofSeed = new CombinedRun(seed, mistake, false).run().tally();
            synchronized (tally) {
                tally.add(ofSeed);
            }
        } catch (RuntimeException failure) {
            failures.put(seed, "seed " + seed + ": " + failure);
            // A long run may be stopped before its end.
            System.out.println(failures.get(seed));
            saveReplay(seed, new CombinedRun(seed, mistake, true));
        }
    }

    private static void saveReplay(long seed, CombinedRun again) {
        StringWriter end = new StringWriter();
        try {
            again.run();
            end.write("the replay does not fail, so the run is not deterministic");
        } catch (RuntimeException failure) {
            failure.printStackTrace(new PrintWriter(end));
        }
        try {
            Files.createDirectories(TRACES);
            Files.writeString(TRACES.resolve(seed + ".txt"), again.world().lastEvents() + "\n" + end);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
