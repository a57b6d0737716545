package io.lograft.broker.sim.world;

/** The seeds that a simulation runs. */
public record SeedRange(long first, long count) {
    /**
     * As many as {@code -Dsim.seeds} says, from {@code -Dsim.first} or the clock on. Without it the seeds from 1 on, so
     * that a build's outcome depends on its code alone.
     */
    public static SeedRange freshOrFirst(int count) {
        Long fresh = Long.getLong("sim.seeds");
        return fresh == null
                ? new SeedRange(1, count)
                : new SeedRange(Long.getLong("sim.first", System.currentTimeMillis() * 1_000), fresh);
    }

    public boolean contains(long seed) {
        return seed >= first && seed - first < count;
    }
}
