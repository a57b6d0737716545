package io.lograft.broker.log.config;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides how far a partition's data may be deleted. Retention, compaction and remote storage all ask it, and
 * {@code partition explain} prints its holds. Immutable.
 *
 * <p>The gate of a {@link CleanupConfig} has the holds that the metadata decides. A leader adds those that depend on its readers.
 */
public record DeletionGate(List<DeletionHold> holds) {
    public static final DeletionGate OPEN = new DeletionGate(List.of());

    public DeletionGate {
        holds = List.copyOf(holds);
    }

    /** Adds a hold on all offsets, which ends only with its reason. */
    public DeletionGate with(DeletionHold.Reason reason) {
        return with(reason, 0, 0);
    }

    /** Adds a hold, unless its offset is {@code Long.MAX_VALUE}. */
    public DeletionGate with(DeletionHold.Reason reason, long fromOffset, long untilMs) {
        if (fromOffset == Long.MAX_VALUE) {
            return this;
        }
        List<DeletionHold> more = new ArrayList<>(holds);
        more.add(new DeletionHold(reason, fromOffset, untilMs));
        return new DeletionGate(more);
    }

    /** Returns the first offset that this deletion must keep, or {@code Long.MAX_VALUE}. */
    public long heldFrom(Deletion deletion) {
        long first = Long.MAX_VALUE;
        for (DeletionHold hold : holds) {
            if (hold.reason().delays(deletion)) {
                first = Math.min(first, hold.fromOffset());
            }
        }
        return first;
    }

    /** Returns true if nothing delays this deletion. */
    public boolean allows(Deletion deletion) {
        return heldFrom(deletion) == Long.MAX_VALUE;
    }
}
