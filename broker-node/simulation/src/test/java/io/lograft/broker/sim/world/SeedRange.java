package io.lograft.broker.sim.world;

/** The seeds that a simulation runs. */
public record SeedRange(long first, long count) {
    /**
     * The seeds from 1 on, so that a build's outcome depends on its code alone. {@code -Dsim.first} names another first
     * seed. {@code -Dsim.seeds} names another count, and then the first seed is by default taken from the clock.
     */
    public static SeedRange freshOrFirst(int count) {
        Long fresh = Long.getLong("sim.seeds");
        return fresh == null
                ? new SeedRange(Long.getLong("sim.first", 1), count)
                : new SeedRange(Long.getLong("sim.first", System.currentTimeMillis() * 1_000), fresh);
    }

    public boolean contains(long seed) {
        return seed >= first && seed - first < count;
    }
}
