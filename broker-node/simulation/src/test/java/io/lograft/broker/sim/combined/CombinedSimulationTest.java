package io.lograft.broker.sim.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.lograft.broker.sim.world.SeedRange;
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
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * All features together, by seed: always the same ones, unless {@code -Dsim.seed=N} asks for one or {@code -Dsim.seeds=N}
 * for that many fresh ones. {@code -Dsim.mistake=NAME} plants a mistake, and {@code -Dsim.trace=N} sets how many events
 * of a failed run are kept.
 */
@Tag("simulation")
class CombinedSimulationTest {
    private static final int FIXED_SEEDS = TestSize.of(12, 18);
    private static final Path TRACES = Path.of("target/combined");

    private final Tally tally = new Tally();
    private final SortedMap<Long, String> failures = new ConcurrentSkipListMap<>();

    @Test
    void noSeedBreaksAPromiseAndEverythingHappens() {
        Long only = Long.getLong("sim.seed");
        SeedRange seeds = only == null ? SeedRange.freshOrFirst(FIXED_SEEDS) : new SeedRange(only, 1);
        long startNs = System.nanoTime();

        long cpuNs = LongStream.range(0, seeds.count())
                .parallel()
                .map(i -> cpuNsOf(() -> run(seeds.first() + i)))
                .sum();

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
        // The fixed seeds are known to have each event. As many fresh ones may miss a rare event by chance.
        long countedSeeds = seeds.first() == 1 ? seeds.count() : seeds.count() / 4;
        assertThat(tally.missingAfter(countedSeeds)).as("what never happened").isEmpty();
    }

    @Test
    void aSeedLeadsToTheSameRunEveryTime() {
        assumeThat(Long.getLong("sim.seed")).as("a single seed was asked for").isNull();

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
