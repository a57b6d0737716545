package io.lograft.model;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides how far data may be deleted. Everything in a broker that deletes by itself asks it, and
 * {@code partition explain} prints its holds. Immutable. It is for internal use.
 *
 * <p>The cluster's gate comes from the metadata. A partition's gate has the cluster's holds and those of its settings, and
 * its leader adds those that depend on its readers.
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

    /** Adds the holds of another gate. */
    public DeletionGate and(DeletionGate other) {
        List<DeletionHold> both = new ArrayList<>(holds);
        both.addAll(other.holds);
        return new DeletionGate(both);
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
