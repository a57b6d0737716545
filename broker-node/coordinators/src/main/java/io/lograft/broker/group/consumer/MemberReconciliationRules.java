package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupRecord.CurrentAssignment;
import io.lograft.broker.group.GroupRecord.HeldPartition;
import io.lograft.broker.invariant.Check;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;

/**
 * Computes the next assignment of a consumer group member from its current and target assignments (KIP-848). A
 * partition never has two owners, because it is assigned only after its previous owner has revoked it.
 *
 * <p>Each step also decides the member's epoch. {@link MemberAssignmentState} shows both in one table.
 */
final class MemberReconciliationRules {
    private static final Comparator<HeldPartition> ORDER = Comparator.comparing(HeldPartition::partition);

    /** What a step does to the member's epoch. */
    enum EpochChange {
        /** The member keeps its epoch. */
        KEEP,
        /** The member takes the group epoch, which may be the one that it has. */
        CATCH_UP,
        /** The member takes the group epoch, which is raised first if the member has it already. */
        RAISE
    }

    private MemberReconciliationRules() {}

    /**
     * Starts to revoke the partitions outside the target. If none is left to revoke, assigns the free partitions of the
     * target.
     */
    static CurrentAssignment step(
            CurrentAssignment current, SortedSet<PartitionId> target, Predicate<PartitionId> isFree, long sinceMs) {
        List<HeldPartition> assigned = new ArrayList<>();
        List<HeldPartition> revoking = new ArrayList<>(current.revoking());
        for (HeldPartition held : current.assigned()) {
            (target.contains(held.partition()) ? assigned : revoking).add(held);
        }
        if (revoking.isEmpty()) {
            assignFree(assigned, target, isFree, sinceMs);
        }
        assigned.sort(ORDER);
        revoking.sort(ORDER);
        return new CurrentAssignment(assigned, revoking);
    }

    private static void assignFree(
            List<HeldPartition> assigned, SortedSet<PartitionId> target, Predicate<PartitionId> isFree, long sinceMs) {
        Set<PartitionId> kept = partitions(assigned);
        for (PartitionId wanted : target) {
            if (!kept.contains(wanted) && isFree.test(wanted)) {
                assigned.add(new HeldPartition(wanted, sinceMs));
            }
        }
    }

    /**
     * Releases the partitions outside the target at once, for a static member that has left temporarily. Such a member
     * reads nothing, and gets no new partition.
     */
    static CurrentAssignment stepWhileAway(CurrentAssignment current, SortedSet<PartitionId> target) {
        return new CurrentAssignment(
                current.assigned().stream()
                        .filter(held -> target.contains(held.partition()))
                        .toList(),
                List.of());
    }

    /** Releases the partitions pending revocation that the member no longer reports as owned. */
    static CurrentAssignment releaseRevoked(CurrentAssignment current, Set<PartitionId> owned) {
        return new CurrentAssignment(
                current.assigned(),
                current.revoking().stream()
                        .filter(held -> owned.contains(held.partition()))
                        .toList());
    }

    /**
     * Returns what the step from {@code current} to {@code next} does to the member's epoch.
     *
     * @param stored the assignment in the log, which still has the revocations that {@code current} has just confirmed
     */
    static EpochChange epochChange(CurrentAssignment stored, CurrentAssignment current, CurrentAssignment next) {
        if (gainsPartitions(next, current)) {
            Check.that(next.revoking().isEmpty(), "a member gets partitions before it has revoked others");
            // The new epoch fences commits from an earlier time at which the member owned these partitions.
            return EpochChange.RAISE;
        }
        boolean endsRevocation = !stored.revoking().isEmpty() && next.revoking().isEmpty();
        return endsRevocation ? EpochChange.CATCH_UP : EpochChange.KEEP;
    }

    private static boolean gainsPartitions(CurrentAssignment next, CurrentAssignment current) {
        return !partitions(current.assigned()).containsAll(partitions(next.assigned()));
    }

    private static Set<PartitionId> partitions(List<HeldPartition> held) {
        Set<PartitionId> partitions = new HashSet<>();
        held.forEach(one -> partitions.add(one.partition()));
        return partitions;
    }
}
