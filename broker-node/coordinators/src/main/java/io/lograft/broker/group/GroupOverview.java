package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import java.util.List;

/**
 * Describes a group's state and members, for requests that describe or list groups. States have the names used on the
 * wire.
 */
public record GroupOverview(
        String groupId,
        GroupKind kind,
        String state,
        String protocolType,
        int generation,
        String protocolName,
        List<Member> members,
        List<Pending> pending) {
    public GroupOverview {
        members = List.copyOf(members);
        pending = List.copyOf(pending);
    }

    GroupOverview with(List<Pending> transactions) {
        return new GroupOverview(groupId, kind, state, protocolType, generation, protocolName, members, transactions);
    }

    /**
     * A transaction that has offsets pending in the group.
     *
     * @param sinceMs when the oldest of them was committed, by the wall clock
     */
    public record Pending(OffsetCommitTransactionId transaction, long sinceMs, List<PartitionId> partitions) {
        public Pending {
            partitions = List.copyOf(partitions);
        }
    }

    /** Returns true if the group is in the state Stable, in which every member has its assignment. */
    public boolean isStable() {
        return state.equals("Stable");
    }

    /**
     * Returns true if the group never had a member, and only holds offsets of consumers with manually assigned
     * partitions.
     */
    public boolean hasOnlyOffsets() {
        return kind == GroupKind.CONSUMER && generation == 0 && members.isEmpty();
    }

    /**
     * A member.
     *
     * @param metadata of members of the classic protocol: the member's subscription bytes; else empty
     * @param assignment of classic groups: the member's assignment bytes; else empty
     * @param owned of consumer groups
     * @param subscription of consumer groups: the topics that the member wants to read
     * @param target of consumer groups: the partitions that the member is to have in the end
     */
    public record Member(
            GroupMemberIdentity identity,
            int memberEpoch,
            long joinedAtMs,
            OpaqueBytes metadata,
            OpaqueBytes assignment,
            List<GroupRecord.HeldPartition> owned,
            GroupMemberSubscription subscription,
            List<PartitionId> target) {
        public Member {
            owned = List.copyOf(owned);
            target = List.copyOf(target);
        }
    }
}
