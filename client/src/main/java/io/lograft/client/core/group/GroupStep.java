package io.lograft.client.core.group;

import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.Map;
import java.util.Set;

/** A change of its partitions that the application's thread has to carry out, in order. */
public sealed interface GroupStep {

    /** Read these, too. */
    record Assigned(Map<TopicPartition, PendingAssignments.Start> partitions) implements GroupStep {}

    /** Read these no more, commit, and say so by {@link MemberCore#gaveUp}. */
    record Revoked(long stay, Set<PartitionId> partitions) implements GroupStep {}

    /** Read these no more; others may do so already. */
    record Lost(Set<PartitionId> partitions) implements GroupStep {}

    /** The membership is over until the application subscribes again. */
    record Failed(Failure failure) implements GroupStep {}
}
