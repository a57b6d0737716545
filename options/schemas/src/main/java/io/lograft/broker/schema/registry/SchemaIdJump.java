package io.lograft.broker.schema.registry;

import io.lograft.model.SchemaTransfer;
import java.util.List;

/**
 * Makes the schema registry skip a range of ids after a restore or failover. The original registry may have assigned
 * more ids after it was last backed up or mirrored. Records and serializers may still use those ids, so new schemas
 * must not get them. The jump applies to all schema contexts, even those missing from the recovered registry.
 *
 * @param floor new schemas get ids above this value
 */
public record SchemaIdJump(int floor) {
    /** A jump skips at least so many ids. */
    private static final int STEP = 10_000;

    /** The start of 2026. */
    private static final long ORIGIN_SECONDS = 1_767_225_600;

    /** Leaves half of the ids to a cluster whose clock is far ahead. */
    private static final long SECONDS_MAX = 1_000_000_000;

    /**
     * Returns a jump that also avoids the ids after jumps which the copy does not know of. It passes the seconds of the clock,
     * which advance faster than schemas are registered. So two jumps from the same copy do not arrive at the same id.
     *
     * <p>The clock cannot replace the count. A source that has jumped twice in a row is further ahead of the clock than one
     * jump of its copy gets. And if the ids are above the clock's seconds, the clock only moves a jump within one step. In
     * both cases the copy could continue below the source's lost ids, and run into them.
     *
     * @param jumpCount 1, plus one for each other cluster that is known to have continued the same copy
     */
    public static SchemaIdJump after(SchemaRegistryImage copy, int jumpCount, long wallMs) {
        long seconds = Math.clamp(wallMs / 1_000 - ORIGIN_SECONDS, 0, SECONDS_MAX);
        long reached = copy.idOwners().stream().mapToInt(copy::highestId).max().orElse(0);
        long floor = (Math.max(reached, seconds) / STEP + 2L * jumpCount) * STEP + seconds % STEP;
        return new SchemaIdJump(Math.clamp(floor, 0, Integer.MAX_VALUE - STEP));
    }

    /** Returns the jump for a log that has lost so many records. Each may have assigned an id, and one may have been a jump. */
    public static SchemaIdJump afterLoss(SchemaRegistryImage rest, long lostCount, long wallMs) {
        return after(rest, 2 + Math.clamp(lostCount / STEP, 0, STEP), wallMs);
    }

    public boolean isMadeIn(SchemaRegistryImage image) {
        return image.highestId(SchemaRegistryImage.ALL_CONTEXTS) >= floor;
    }

    /** Decides the jump. Idempotent. */
    public SchemaRegistryWriteResult<SchemaTransfer.Outcome> decide(SchemaRegistryImage image) {
        SchemaRegistryRecord skipped =
                new SchemaRegistryRecord.HighestId(new SchemaId(SchemaRegistryImage.ALL_CONTEXTS, floor));
        return new SchemaRegistryMerge(List.of(skipped)).decide(image);
    }
}
