package io.lograft.testing;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.stream.LongStream;

/**
 * The seeds that a test runs. They begin at the one in {@code .ci/gate.properties}, so that a run's outcome depends on
 * the commit alone. The quick run has only that one.
 *
 * <ul>
 *   <li>{@code -Dtests.seed=N} replays one seed.
 *   <li>{@code -Dtests.first.seed=N} begins at another seed.
 *   <li>{@code -Dtests.seeds=N} runs so many seeds.
 * </ul>
 *
 * <p>{@code bin/test hunt} gives fresh seeds to the tests that are tagged {@code seeded}.
 */
public record TestSeeds(long first, long count) {
    private static final String GATE_FILE = ".ci/gate.properties";

    /** Returns the seeds of this run for a test that runs so many by default. */
    public static TestSeeds of(long defaultCount) {
        return of(defaultCount, System.getProperties());
    }

    static TestSeeds of(long defaultCount, Properties options) {
        String only = options.getProperty("tests.seed");
        if (only != null) {
            return new TestSeeds(Long.parseLong(only), 1);
        }
        String first = options.getProperty("tests.first.seed");
        String count = options.getProperty("tests.seeds");
        long usualCount = TestSize.isQuick(options) ? 1 : defaultCount;
        return new TestSeeds(
                first == null ? committed() : Long.parseLong(first),
                count == null ? usualCount : Long.parseLong(count));
    }

    /**
     * Returns the seeds of this run for a test that checks what only many seeds can show, such as a rare event. It gets so
     * many even in the quick run, and a replay begins at its seed.
     */
    public static TestSeeds atLeast(long count) {
        return atLeast(count, System.getProperties());
    }

    static TestSeeds atLeast(long count, Properties options) {
        TestSeeds seeds = of(count, options);
        return new TestSeeds(seeds.first(), Math.max(count, seeds.count()));
    }

    /** Returns the seed of this run for a test that needs only one. */
    public static long one() {
        return of(1).first();
    }

    /** Returns whether this run replays a single seed. */
    public static boolean isReplay() {
        return System.getProperty("tests.seed") != null;
    }

    /** Returns the committed first seed, whatever the options of this run are. */
    public static long committed() {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve(GATE_FILE)) && root.getParent() != null) {
            root = root.getParent();
        }
        try (Reader reader = Files.newBufferedReader(root.resolve(GATE_FILE))) {
            Properties gate = new Properties();
            gate.load(reader);
            return Long.parseLong(gate.getProperty("first.seed"));
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read " + GATE_FILE + " in or above the working directory", failed);
        }
    }

    public boolean contains(long seed) {
        return seed >= first && seed - first < count;
    }

    public LongStream stream() {
        return LongStream.range(first, first + count);
    }

    public long[] toArray() {
        return stream().toArray();
    }
}
