package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A durable change to a group or its offsets, stored in {@code __consumer_offsets}. A later record with the same key
 * replaces the earlier one.
 */
public sealed interface GroupRecord {
    String groupId();

    /** A generation of a group of the classic protocol, with all its members and their assignments. */
    record ClassicGroup(String groupId, ClassicGeneration generation) implements GroupRecord {}

    /** The group epoch of a group whose members are assigned by the coordinator. */
    record ConsumerGroup(String groupId, int epoch, long writtenAtMs) implements GroupRecord {}

    /** The current state of a consumer group's member; empty removes the member. */
    record ConsumerMember(String groupId, String memberId, Optional<ConsumerMemberState> state)
            implements GroupRecord {}

    /** A change of a share group. */
    sealed interface OfShareGroup extends GroupRecord {}

    /** A share group exists, and has this group epoch. */
    record ShareEpoch(String groupId, int epoch) implements OfShareGroup {}

    /** A member of a share group; empty if it has left. Its assignment is not stored. */
    record ShareMember(String groupId, String memberId, Optional<ShareMemberState> state) implements OfShareGroup {}

    /**
     * A member of a share group.
     *
     * @param topics sorted, without repetition
     */
    record ShareMemberState(
            GroupMemberIdentity identity,
            List<String> topics,
            boolean readsAllPartitions,
            int sessionMs,
            long joinedAtMs) {
        public ShareMemberState {
            topics = topics.stream().distinct().sorted().toList();
        }
    }

    /** A group's committed offset in a partition; empty removes it. */
    record Offset(String groupId, PartitionId partition, Optional<CommittedOffset> committed) implements GroupRecord {}

    /** An offset that a producer has committed in a transaction that has not ended; empty removes it. */
    record PendingOffset(String groupId, long producerId, PartitionId partition, Optional<PendingCommit> commit)
            implements GroupRecord {}

    /** The offset that counts if this transaction commits. */
    record PendingCommit(OffsetCommitTransactionId transaction, CommittedOffset offset) {}

    /** The number of the last transaction of a producer whose marker has reached the group; empty forgets it. */
    record TransactionEnded(String groupId, long producerId, Optional<Integer> number) implements GroupRecord {}

    /** The topics that a group's transactions wrote to, as Lograft 0.4.0 to 0.8.0 stored them; none removes the record. */
    record Outputs(String groupId, SortedSet<TopicId> topics) implements GroupRecord {
        public Outputs {
            topics = Collections.unmodifiableSortedSet(new TreeSet<>(topics));
        }
    }

    /** Removes the group if it is of this kind. Separate records remove its members and offsets. */
    record GroupRemoved(String groupId, GroupKind kind) implements GroupRecord {}

    /**
     * A generation.
     *
     * @param leaderId the member that assigned; empty where there is no member, or the group has just changed from the consumer protocol
     * @param topicsHash of the ids and incarnations of the topics that the members read; 0 if it is not known
     */
    record ClassicGeneration(
            String protocolType,
            int generationId,
            String protocolName,
            String leaderId,
            List<ClassicMemberState> members,
            long writtenAtMs,
            long topicsHash) {
        public ClassicGeneration {
            members = List.copyOf(members);
        }

        /** Counts only the bytes that members sent; the rest is short. */
        public long sizeBytes() {
            return members.stream()
                    .mapToLong(
                            member -> member.assignment().size() + GroupRequest.Protocol.sizeBytes(member.protocols()))
                    .sum();
        }

        /** If the generation is larger than this, keeps only the chosen protocol of each member. */
        public ClassicGeneration shrunkTo(int bytesMax) {
            return sizeBytes() <= bytesMax
                    ? this
                    : new ClassicGeneration(
                            protocolType,
                            generationId,
                            protocolName,
                            leaderId,
                            members.stream()
                                    .map(member -> member.offeringOnly(protocolName))
                                    .toList(),
                            writtenAtMs,
                            topicsHash);
        }
    }

    /**
     * A member of a generation.
     *
     * @param protocols all that it offered, because the next member to join has to have one in common with it
     * @param consumerEpoch its member epoch if the group has just changed from the consumer protocol, else 0
     */
    record ClassicMemberState(
            GroupMemberIdentity identity,
            GroupMemberTimeouts timeouts,
            List<GroupRequest.Protocol> protocols,
            OpaqueBytes assignment,
            long joinedAtMs,
            int consumerEpoch) {
        public ClassicMemberState {
            protocols = List.copyOf(protocols);
        }

        private ClassicMemberState offeringOnly(String protocolName) {
            return new ClassicMemberState(
                    identity,
                    timeouts,
                    protocols.stream()
                            .filter(protocol -> protocol.name().equals(protocolName))
                            .toList(),
                    assignment,
                    joinedAtMs,
                    consumerEpoch);
        }
    }

    /**
     * A member that the coordinator assigns to.
     *
     * @param isAway a static member that left for a while
     * @param classicProtocols what a member of the classic protocol offered; empty for other members
     */
    record ConsumerMemberState(
            GroupMemberIdentity identity,
            GroupMemberTimeouts timeouts,
            GroupMemberSubscription subscription,
            int memberEpoch,
            long joinedAtMs,
            CurrentAssignment holdings,
            boolean isAway,
            List<GroupRequest.Protocol> classicProtocols) {
        public ConsumerMemberState {
            classicProtocols = List.copyOf(classicProtocols);
        }

        public boolean isClassic() {
            return !classicProtocols.isEmpty();
        }
    }

    /**
     * The partitions that a member holds, each with the time when it got it.
     *
     * @param assigned partitions that it may read
     * @param revoking partitions that it was told to give up and has not given up yet
     */
    record CurrentAssignment(List<HeldPartition> assigned, List<HeldPartition> revoking) {
        public static final CurrentAssignment NONE = new CurrentAssignment(List.of(), List.of());

        public CurrentAssignment {
            assigned = List.copyOf(assigned);
            revoking = List.copyOf(revoking);
        }
    }

    /** A partition that a member holds. */
    record HeldPartition(PartitionId partition, long sinceMs) {}
}
