package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.List;

/**
 * A reassignment that the controller has planned.
 *
 * @param partitionEpoch the partition epoch that the plan is based on. The move is refused if the partition has changed
 *     since, so that it never overwrites what an operator did meanwhile
 * @param target the desired replicas in assignment order, with the directory of each new replica; empty to cancel the
 *     move in progress
 * @param throttleBytesPerSecond see {@link Reassignment}
 */
public record PlannedMove(
        PartitionId partition,
        int partitionEpoch,
        List<ReplicaAssignment> target,
        MoveReason reason,
        long throttleBytesPerSecond) {
    public PlannedMove {
        target = List.copyOf(target);
        if (throttleBytesPerSecond < 0) {
            throw new IllegalArgumentException("a throttle of " + throttleBytesPerSecond + " bytes per second");
        }
    }

    public List<BrokerId> targetIds() {
        return target.stream().map(ReplicaAssignment::broker).toList();
    }
}
