package io.lograft.broker.schema.registry;

import io.lograft.model.SchemaTransfer;
import java.util.List;

/**
 * Makes the schema registry skip a range of ids after a restore or failover. The original registry may have assigned
 * more ids after it was last backed up or mirrored. Records and serializers may still use those ids, so new schemas
 * must not get them. The jump applies to all schema contexts, even those missing from the recovered registry. Needs
 * metadata version 7.
 *
 * @param floor new schemas get ids above this value
 */
public record SchemaIdJump(int floor) {
    /** A jump skips at least so many ids. */
    private static final int STEP = 10_000;

    /** {@code jumpCount} is 1, plus one for each other cluster that may have continued the same copy. */
    public static SchemaIdJump after(SchemaRegistryImage copy, int jumpCount) {
        long reached = copy.idOwners().stream().mapToInt(copy::highestId).max().orElse(0);
        return new SchemaIdJump(Math.clamp((reached / STEP + 2L * jumpCount) * STEP, 0, Integer.MAX_VALUE - STEP));
    }

    /** Returns the jump for a log that has lost so many records. Each may have assigned an id, and one may have been a jump. */
    public static SchemaIdJump afterLoss(SchemaRegistryImage rest, long lostCount) {
        return after(rest, 2 + Math.clamp(lostCount / STEP, 0, STEP));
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
