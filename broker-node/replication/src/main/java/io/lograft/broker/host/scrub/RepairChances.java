package io.lograft.broker.host.scrub;

import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives the scrub a grace period to repair damage that a reader has found, before the replica is declared lost. The
 * replica is worth keeping, because the others may be damaged at other offsets. If reads still fail after the grace
 * period, the repair has not worked and readers must not wait longer. Pure.
 */
public final class RepairChances {
    static final long CHANCE_MS = 30_000;
    /** Longer than any reader waits before it tries again. */
    static final long REMEMBERED_MS = 2 * 3_600_000;

    static final int PLACES_MAX = 1_000;

    /** The phase of the grace period for a damaged offset. */
    public enum Chance {
        BEGINS,
        LASTS,
        IS_OVER
    }

    private record Place(PartitionId id, long offset) {}

    private record Failures(long firstMs, long lastMs) {}

    private final Map<Place, Failures> failing = new HashMap<>();

    public Chance readFailed(PartitionId id, long offset, long nowMs) {
        failing.values().removeIf(failures -> nowMs - failures.lastMs() >= REMEMBERED_MS);
        Place place = new Place(id, offset);
        Failures before = failing.get(place);
        if (before == null && failing.size() >= PLACES_MAX) {
            return Chance.IS_OVER;
        }
        failing.put(place, new Failures(before == null ? nowMs : before.firstMs(), nowMs));
        if (before == null) {
            return Chance.BEGINS;
        }
        return nowMs - before.firstMs() < CHANCE_MS ? Chance.LASTS : Chance.IS_OVER;
    }
}
