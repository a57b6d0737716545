package io.lograft.broker.schema.registry;

import io.lograft.model.SchemaTransfer;
import java.util.List;

/**
 * Skips the ids that a lost registry may have given after its last copy, because records and serializers may still have
 * them. It holds for all contexts, also for those that the copy lacks. Needs metadata version 7.
 *
 * @param floor new schemas get ids above it
 */
public record SchemaIdJump(int floor) {
    /** A jump skips at least so many ids. */
    private static final int STEP = 10_000;

    /** {@code jumpCount} is 1, plus one for each other cluster that may have continued the same copy. */
    public static SchemaIdJump after(RegistryImage copy, int jumpCount) {
        long reached = copy.idOwners().stream().mapToInt(copy::highestId).max().orElse(0);
        return new SchemaIdJump(Math.clamp((reached / STEP + 2L * jumpCount) * STEP, 0, Integer.MAX_VALUE - STEP));
    }

    /** Repeating it changes nothing. */
    public RegistryDecision<SchemaTransfer.Outcome> decide(RegistryImage image) {
        RegistryRecord skipped = new RegistryRecord.HighestId(new SchemaId(RegistryImage.ALL_CONTEXTS, floor));
        return new RegistryMerge(List.of(skipped)).decide(image);
    }
}
