package io.lograft.broker.group.sim;

import io.lograft.client.core.group.GroupMemberCore;
import io.lograft.client.core.group.GroupMemberEffect;
import io.lograft.client.core.group.GroupMemberEvent;
import io.lograft.client.core.group.InitialOffsetCommitCore;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Watches the events of a real membership: by the time a partition goes back to the group, the group has an offset in
 * it. A partition is excused where the member lost it, or where its commit was refused or took too long.
 */
final class HandoverChecker implements GroupMemberCore {
    /** Partitions that the application has given up, and the event by which the group will get them. */
    private record Handover(GroupMemberEvent event, Set<PartitionId> partitions, long sinceMs) {}

    private final GroupMemberCore membership;
    private final SimProcess process;
    private final String groupId;
    private final List<Handover> pending = new ArrayList<>();
    private final Set<PartitionId> refused = new TreeSet<>();
    /** The application has not learnt of their loss yet. */
    private final Set<PartitionId> lost = new TreeSet<>();

    HandoverChecker(GroupMemberCore membership, SimProcess process, String groupId) {
        this.membership = membership;
        this.process = process;
        this.groupId = groupId;
    }

    /** The application has given these up without a failed commit; the event will follow. */
    void expect(GroupMemberEvent event, Set<PartitionId> partitions) {
        Set<PartitionId> owned = new TreeSet<>(partitions);
        owned.removeAll(lost);
        pending.add(new Handover(event, owned, process.world().nowMs()));
    }

    void commitRefused(Set<PartitionId> partitions, Failure failure) {
        if (!failure.code().isRetriable()) {
            refused.addAll(partitions);
        }
    }

    void lost(Set<PartitionId> partitions) {
        lost.addAll(partitions);
        pending.forEach(handover -> handover.partitions().removeAll(partitions));
    }

    void lossAcknowledged(Set<PartitionId> partitions) {
        lost.removeAll(partitions);
    }

    @Override
    public void on(GroupMemberEvent event, long nowMs, List<GroupMemberEffect> effects) {
        for (int i = 0; i < pending.size(); i++) {
            if (pending.get(i).event().equals(event)) {
                check(pending.remove(i), nowMs);
                break;
            }
        }
        membership.on(event, nowMs, effects);
    }

    private void check(Handover handover, long nowMs) {
        if (nowMs - handover.sinceMs() < InitialOffsetCommitCore.WAIT_MS_MAX && memberEpoch() != NO_EPOCH) {
            handover.partitions().stream()
                    .filter(partition -> !refused.contains(partition))
                    .forEach(partition -> process.reading().givenUp(process.name(), groupId, partition.partition()));
        }
    }

    @Override
    public String memberId() {
        return membership.memberId();
    }

    @Override
    public int memberEpoch() {
        return membership.memberEpoch();
    }

    @Override
    public boolean isStale() {
        return membership.isStale();
    }

    @Override
    public long dueMs(long nowMs) {
        return membership.dueMs(nowMs);
    }
}
