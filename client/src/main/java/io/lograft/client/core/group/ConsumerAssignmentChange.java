package io.lograft.client.core.group;

import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.Map;
import java.util.Set;

/** A change of a consumer's group assignment, which the application's thread applies in order during a poll. */
public sealed interface ConsumerAssignmentChange {

    /** Start reading these partitions. */
    record Assigned(Map<TopicPartition, PendingAssignmentTracker.Start> partitions)
            implements ConsumerAssignmentChange {}

    /** Stop reading these partitions, commit, and confirm with {@link GroupMemberDriver#acknowledgeRevocation}. */
    record Revoked(long incarnation, Set<PartitionId> partitions) implements ConsumerAssignmentChange {}

    /** Stop reading these partitions. Other members may already own them. */
    record Lost(Set<PartitionId> partitions) implements ConsumerAssignmentChange {}

    /** The membership is over until the application subscribes again. */
    record Failed(Failure failure) implements ConsumerAssignmentChange {}
}
