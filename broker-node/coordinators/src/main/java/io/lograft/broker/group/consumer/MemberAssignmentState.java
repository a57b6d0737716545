package io.lograft.broker.group.consumer;

import io.lograft.model.PartitionId;
import java.util.Set;

/**
 * How far a member of a consumer group is from its target assignment. The states have the names of Kafka's member
 * states for KIP-848. They are derived and not stored, because a new coordinator recomputes the target assignment. The
 * transitions are:
 *
 * <pre>
 * state                  when                                    then                    member epoch
 * any                    the target loses an assigned partition  UNREVOKED_PARTITIONS    stays
 * STABLE                 the target only gains partitions        UNRELEASED_PARTITIONS   stays
 * UNREVOKED_PARTITIONS   the member confirms all revocations     UNRELEASED_PARTITIONS   becomes the group epoch
 *                                                                or STABLE
 * UNRELEASED_PARTITIONS  the member gets some of its target      UNRELEASED_PARTITIONS   rises to the group epoch
 * UNRELEASED_PARTITIONS  the member gets the rest of its target  STABLE                  rises to the group epoch
 * </pre>
 *
 * <p>A member that gets a partition always gets a higher epoch, so the group epoch is raised if the member has it
 * already. {@link MemberReconciliationRules#epochChange} has this rule. A member that joins or rejoins gets a higher
 * epoch too, except that the successor of a static member may continue with the same one.
 */
enum MemberAssignmentState {
    /** The member owns exactly its target. */
    STABLE,
    /** The member must revoke partitions, and gets no new ones until it has. */
    UNREVOKED_PARTITIONS,
    /** The member lacks partitions of its target. It gets each one after the previous owner has released it. */
    UNRELEASED_PARTITIONS;

    static MemberAssignmentState of(Set<PartitionId> assigned, Set<PartitionId> revoking, Set<PartitionId> target) {
        if (!revoking.isEmpty() || !target.containsAll(assigned)) {
            return UNREVOKED_PARTITIONS;
        }
        return assigned.size() == target.size() ? STABLE : UNRELEASED_PARTITIONS;
    }
}
