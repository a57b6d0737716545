package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import java.util.List;

/**
 * The replicas of a partition are on their way to others. Until all of the target are in sync, the partition has both:
 * those from before, in their order, and then those that are added.
 *
 * @param target the replicas that it is to have, in their assignment order
 * @param added those of the target that it did not have before
 * @param throttleBytesPerSecond the most that a leader sends in all to added replicas that catch up; 0 leaves it to the
 *     brokers' own rate for copies
 */
public record Reassignment(
        List<BrokerId> target, List<BrokerId> added, long throttleBytesPerSecond, MoveReason reason) {
    /** An operator's, as every reassignment is below metadata version 6. */
    public Reassignment(List<BrokerId> target, List<BrokerId> added, long throttleBytesPerSecond) {
        this(target, added, throttleBytesPerSecond, MoveReason.OPERATOR);
    }

    public Reassignment {
        target = List.copyOf(target);
        added = List.copyOf(added);
        if (target.isEmpty() || !target.containsAll(added) || throttleBytesPerSecond < 0) {
            throw new IllegalArgumentException("reassignment to " + target + ", adding " + added + ", with "
                    + throttleBytesPerSecond + " bytes per second");
        }
    }
}
