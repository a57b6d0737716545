package io.lograft.broker.host.scrub;

import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits how long readers wait for a corrupt replica to be repaired. The first failed read at an offset starts a grace
 * period, in which the scrub (the background verification and repair of logs) can fix the corruption. If reads still
 * fail afterwards, the whole replica is declared lost, and must be copied again.
 *
 * <p>Repair is tried first because the partition's other replicas may be corrupt at other offsets, where this one is
 * intact. Does no I/O.
 */
public final class ScrubRepairGraceTracker {
    static final long GRACE_MS = 30_000;
    /** Longer than any reader waits before it tries again. */
    static final long EXPIRY_MS = 2 * 3_600_000;

    static final int LOCATIONS_MAX = 1_000;

    /** The phase of the grace period for a damaged offset. */
    public enum GracePhase {
        BEGINS,
        LASTS,
        IS_OVER
    }

    private record Location(PartitionId id, long offset) {}

    private record Failures(long firstMs, long lastMs) {}

    private final Map<Location, Failures> failing = new HashMap<>();

    public GracePhase readFailed(PartitionId id, long offset, long nowMs) {
        failing.values().removeIf(failures -> nowMs - failures.lastMs() >= EXPIRY_MS);
        Location location = new Location(id, offset);
        Failures before = failing.get(location);
        if (before == null && failing.size() >= LOCATIONS_MAX) {
            return GracePhase.IS_OVER;
        }
        failing.put(location, new Failures(before == null ? nowMs : before.firstMs(), nowMs));
        if (before == null) {
            return GracePhase.BEGINS;
        }
        return nowMs - before.firstMs() < GRACE_MS ? GracePhase.LASTS : GracePhase.IS_OVER;
    }
}
