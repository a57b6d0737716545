package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A request to the group coordinator from a member or an admin tool, independent of the wire protocol. */
public sealed interface GroupRequest {
    String groupId();

    /**
     * JoinGroup of the classic protocol.
     *
     * @param promisedId the id that a new member was given beforehand; empty if the coordinator generates one
     */
    record Join(
            String groupId,
            GroupMemberIdentity identity,
            GroupMemberTimeouts timeouts,
            String protocolType,
            List<Protocol> protocols,
            String promisedId)
            implements GroupRequest {
        public Join {
            protocols = List.copyOf(protocols);
        }
    }

    /** An assignment strategy that a classic member supports. Members list them in order of preference. */
    record Protocol(String name, OpaqueBytes metadata) {
        /** The first protocol of the first offer that all offers have. */
        public static Optional<String> firstInCommon(List<List<Protocol>> offers) {
            Set<String> names = new LinkedHashSet<>(names(offers.getFirst()));
            offers.forEach(offer -> names.retainAll(names(offer)));
            return names.stream().findFirst();
        }

        private static List<String> names(List<Protocol> offer) {
            return offer.stream().map(Protocol::name).toList();
        }

        public static long sizeBytes(List<Protocol> protocols) {
            return protocols.stream()
                    .mapToLong(protocol -> protocol.name.length() + protocol.metadata.size())
                    .sum();
        }
    }

    /**
     * SyncGroup of the classic protocol: requests the member's assignment. The leader's request carries all
     * assignments.
     */
    record Sync(String groupId, MemberRef member, List<Assignment> assignments) implements GroupRequest {
        public Sync {
            assignments = List.copyOf(assignments);
        }
    }

    /** The assignment that the leader of a classic group gives to a member. */
    record Assignment(String memberId, OpaqueBytes assignment) {}

    /** Heartbeat of the classic protocol. */
    record Heartbeat(String groupId, MemberRef member) implements GroupRequest {}

    /** LeaveGroup of the classic protocol. The generation is ignored. */
    record Leave(String groupId, MemberRef member) implements GroupRequest {}

    /**
     * ConsumerGroupHeartbeat of KIP-848, where the coordinator assigns partitions.
     *
     * @param memberEpoch {@link #JOINING}, {@link #LEAVING}, {@link #LEAVING_TEMPORARILY}, or the epoch of the last
     *     response
     * @param owned the partitions that the member has not given up
     * @param maxWaitMs how long the response may be held while nothing changes
     * @param unchanged the fields that the member omitted as unchanged; their values here are ignored
     */
    record ConsumerHeartbeat(
            String groupId,
            GroupMemberIdentity identity,
            int memberEpoch,
            GroupMemberTimeouts timeouts,
            GroupMemberSubscription subscription,
            Set<PartitionId> owned,
            long maxWaitMs,
            Set<Part> unchanged)
            implements GroupRequest {
        public static final int JOINING = 0;
        public static final int LEAVING = -1;
        public static final int LEAVING_TEMPORARILY = -2;

        /** The fields that a member may leave out. */
        public enum Part {
            INSTANCE_ID,
            REBALANCE_TIMEOUT,
            ASSIGNOR,
            TOPICS,
            PATTERN,
            OWNED
        }

        public ConsumerHeartbeat {
            owned = Set.copyOf(owned);
            unchanged = Set.copyOf(unchanged);
        }
    }

    /** Commits offsets. A client that is not a member passes {@link MemberRef#OUTSIDER}. */
    record CommitOffsets(String groupId, MemberRef member, List<OffsetCommit> offsets, CommitRules rules)
            implements GroupRequest {
        public CommitOffsets {
            offsets = List.copyOf(offsets);
        }
    }

    /**
     * The rules by which an offset commit is validated.
     *
     * @param isKafkaCompatible true to accept what Kafka's clients rely on and the native API refuses: a negative
     *     offset, ids that come with a negative generation to an empty group, and any partition from a member with its
     *     current epoch
     * @param retentionMs how long the offsets are kept; 0 for {@code offsets.retention.minutes}
     */
    record CommitRules(boolean isKafkaCompatible, long retentionMs) {
        public static final CommitRules NATIVE = new CommitRules(false, 0);

        public static CommitRules ofKafka(long retentionMs) {
            return new CommitRules(true, Math.max(0, retentionMs));
        }
    }

    /** The offset to commit for one partition. */
    record OffsetCommit(PartitionId partition, long offset, int leaderEpoch, String metadata) {}

    /**
     * A commit that stays pending until its transaction ends. The transaction's coordinator must have admitted the group
     * to the transaction. A producer that names no member is accepted even while the group has members.
     */
    record CommitInTransaction(CommitOffsets commit, OffsetCommitTransactionId transaction) implements GroupRequest {
        @Override
        public String groupId() {
            return commit.groupId();
        }
    }

    /**
     * A transaction's marker: its pending offsets are committed or dropped. It may be repeated, and may come late.
     */
    record EndTransaction(String groupId, OffsetCommitTransactionId transaction, boolean isCommit)
            implements GroupRequest {}

    /** All offsets that the group has committed. Waits briefly for those that are pending in a transaction. */
    record FetchOffsets(String groupId, MemberRef member) implements GroupRequest {}

    /**
     * Fetches a group's committed offsets, for a consumer that must not start from an offset that an open transaction
     * may still replace.
     *
     * @param partitions the partitions whose offsets the response waits for, and reports as unstable if they remain so;
     *     empty for all
     */
    record FetchStableOffsets(String groupId, Set<PartitionId> partitions, MemberRef member) implements GroupRequest {
        public FetchStableOffsets {
            partitions = Set.copyOf(partitions);
        }
    }

    /** Deletes the group's offsets for these partitions; refused for topics that its members read. */
    record DeleteOffsets(String groupId, List<PartitionId> partitions) implements GroupRequest {
        public DeleteOffsets {
            partitions = List.copyOf(partitions);
        }
    }

    /** Asks for the state and members of the group. */
    record Describe(String groupId) implements GroupRequest {}

    /** Delete the group and its offsets; refused while it has members or pending offsets. */
    record Delete(String groupId) implements GroupRequest {}

    /** A request that only a share group serves. */
    sealed interface ToShareGroup extends GroupRequest {}

    /**
     * A member of a share group joins, stays or leaves.
     *
     * @param memberEpoch {@link ConsumerHeartbeat#JOINING}, {@link ConsumerHeartbeat#LEAVING}, or the epoch of the last
     *     answer
     * @param topics empty if the subscription is the same as before
     * @param readsAllPartitions true for a member that takes no part in the assignment
     */
    record ShareHeartbeat(
            String groupId,
            GroupMemberIdentity identity,
            int memberEpoch,
            Optional<List<String>> topics,
            boolean readsAllPartitions,
            ShareLimits limits)
            implements ToShareGroup {}

    /** The settings of a share group, which may change while it runs. */
    record ShareLimits(int sessionMs, int heartbeatMs, int membersMax) {}

    /** An admin operation on a share group. The response is the group's description, or {@code Done} for a deletion. */
    record ChangeShareGroup(String groupId, Step step) implements ToShareGroup {
        public enum Step {
            /** Creates the group if it is missing. */
            CREATE,
            /** Keeps members from joining while the queue's state is changed; refused if the group has members. */
            LOCK,
            UNLOCK,
            /** Refused if the group has members. */
            DELETE
        }
    }

    /**
     * The ids that a member sends with a request; {@code generation} is the generation or member epoch that it knows.
     */
    record MemberRef(String memberId, String instanceId, int generation) {
        public static final MemberRef OUTSIDER = new MemberRef("", "", -1);

        public boolean isOutsider() {
            return memberId.isEmpty() && instanceId.isEmpty() && generation < 0;
        }
    }
}
