package io.lograft.broker.sim.world;

import io.lograft.broker.invariant.BrokenInvariantException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Requires a simulation to find a mistake that was planted in it. The seed that found each mistake is recorded, so one run
 * is enough. A change of the simulator gives a seed another run: the search then continues with the other seeds, and
 * {@code -Dlograft.rewrite=true} records the new one.
 */
public final class PlantedMistakes {
    private static final Path SEEDS = Path.of("src/test/resources/golden/mistake-seeds.txt");
    private static final Path LOCK = Path.of("target/mistake-seeds.lock");

    private PlantedMistakes() {}

    /**
     * Fails unless {@code run} breaks the expected invariant with the recorded seed, or with one from 1 to {@code
     * seedsMax}. A run ends at its first failure, so a run that breaks another invariant proves nothing and does not
     * count. Any exception that is no failed check is a bug of the simulator or the mutant, and fails the test at once.
     */
    public static void assertFound(Enum<?> mistake, Invariant expected, long seedsMax, LongConsumer run) {
        String name = mistake.getDeclaringClass().getSimpleName() + "." + mistake.name();
        long recorded = recordedSeeds().getOrDefault(name, 1L);
        List<String> others = new ArrayList<>();
        for (long seed : LongStream.concat(LongStream.of(recorded), LongStream.rangeClosed(1, seedsMax))
                .distinct()
                .toArray()) {
            Optional<SimulationFailure> failure = failureOf(run, seed);
            if (failure.isPresent() && failure.get().breaks(expected)) {
                String how = seed == recorded ? "" : " (not the recorded one; -Dlograft.rewrite=true records it)";
                System.out.println(name + ": found with seed " + seed + how + ": "
                        + failure.get().getMessage());
                if (Boolean.getBoolean("lograft.rewrite")) {
                    record(name, seed);
                }
                return;
            }
            failure.ifPresent(other -> others.add("seed " + seed + ": " + other.getMessage()));
        }
        throw new AssertionError(name + " did not break " + expected + " with seeds up to " + seedsMax
                + ". The first other failures: " + others.stream().limit(3).toList());
    }

    private static Optional<SimulationFailure> failureOf(LongConsumer run, long seed) {
        try {
            run.accept(seed);
            return Optional.empty();
        } catch (SimulationFailure failure) {
            return Optional.of(failure);
        } catch (BrokenInvariantException noticed) {
            return Optional.of(Invariant.SELF_CHECK.broken(noticed.getMessage()));
        }
    }

    private static Map<String, Long> recordedSeeds() {
        Map<String, Long> seeds = new TreeMap<>();
        try {
            for (String line : Files.readAllLines(SEEDS)) {
                int space = line.indexOf(' ');
                seeds.put(line.substring(0, space), Long.valueOf(line.substring(space + 1)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return seeds;
    }

    /** Test classes run in several processes, so the file is changed under a lock. */
    private static void record(String name, long seed) {
        try (FileChannel lock = FileChannel.open(LOCK, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            Map<String, Long> seeds = recordedSeeds();
            seeds.put(name, seed);
            Files.write(
                    SEEDS,
                    seeds.entrySet().stream()
                            .map(entry -> entry.getKey() + " " + entry.getValue())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
