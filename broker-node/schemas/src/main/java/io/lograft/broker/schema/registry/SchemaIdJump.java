package io.lograft.broker.schema.registry;

import io.lograft.model.SchemaTransfer;
import java.util.List;

/**
 * Advances the schema registry's next id after a restore or failover. The lost registry may have assigned more ids
 * since its last copy, and records and serializers may still use them. The jump applies to all contexts, even those
 * that the copy lacks. Needs metadata version 7.
 *
 * @param floor new schemas get ids above it
 */
public record SchemaIdJump(int floor) {
    /** A jump skips at least so many ids. */
    private static final int STEP = 10_000;

    /** {@code jumpCount} is 1, plus one for each other cluster that may have continued the same copy. */
    public static SchemaIdJump after(SchemaRegistryImage copy, int jumpCount) {
        long reached = copy.idOwners().stream().mapToInt(copy::highestId).max().orElse(0);
        return new SchemaIdJump(Math.clamp((reached / STEP + 2L * jumpCount) * STEP, 0, Integer.MAX_VALUE - STEP));
    }

    /** Decides the jump. Idempotent. */
    public SchemaRegistryWriteResult<SchemaTransfer.Outcome> decide(SchemaRegistryImage image) {
        SchemaRegistryRecord skipped =
                new SchemaRegistryRecord.HighestId(new SchemaId(SchemaRegistryImage.ALL_CONTEXTS, floor));
        return new SchemaRegistryMerge(List.of(skipped)).decide(image);
    }
}
