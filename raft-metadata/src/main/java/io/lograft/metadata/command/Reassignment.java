package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import java.util.List;

/**
 * An ongoing partition reassignment. Until all target replicas are in sync, the partition has its original replicas, in
 * their order, followed by the added ones.
 *
 * @param target the final replicas, in assignment order
 * @param added the target replicas that are new
 * @param throttleBytesPerSecond the maximum total rate at which a leader sends to added replicas that are catching up;
 *     0 means no limit for an operator's move, and the brokers' own copy rate for any other
 */
public record Reassignment(
        List<BrokerId> target, List<BrokerId> added, long throttleBytesPerSecond, MoveReason reason) {

    public Reassignment {
        target = List.copyOf(target);
        added = List.copyOf(added);
        if (target.isEmpty() || !target.containsAll(added) || throttleBytesPerSecond < 0) {
            throw new IllegalArgumentException("reassignment to " + target + ", adding " + added + ", with "
                    + throttleBytesPerSecond + " bytes per second");
        }
    }
}
