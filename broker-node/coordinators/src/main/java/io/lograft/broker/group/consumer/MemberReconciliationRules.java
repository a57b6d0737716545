package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupRecord.CurrentAssignment;
import io.lograft.broker.group.GroupRecord.HeldPartition;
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
 */
final class MemberReconciliationRules {
    private static final Comparator<HeldPartition> ORDER = Comparator.comparing(HeldPartition::partition);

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

    static boolean gainsPartitions(CurrentAssignment next, CurrentAssignment current) {
        return !partitions(current.assigned()).containsAll(partitions(next.assigned()));
    }

    private static Set<PartitionId> partitions(List<HeldPartition> held) {
        Set<PartitionId> partitions = new HashSet<>();
        held.forEach(one -> partitions.add(one.partition()));
        return partitions;
    }
}
