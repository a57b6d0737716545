package io.lograft.broker.group;

import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The group coordinator's response to a {@link GroupRequest}. It is sent once all records that the coordinator wrote
 * before it are committed.
 */
public sealed interface GroupReply {

    /** Refused; nothing changed. */
    record Refused(Failure failure, Optional<GroupErrorReason> reason) implements GroupReply, FailedResult {
        public Refused(Failure failure) {
            this(failure, Optional.empty());
        }

        public Refused(ErrorCode code, String message) {
            this(new Failure(code, message));
        }

        /** Returns the error for a new member of a full group. */
        public static Refused groupFull(String groupId, int membersMax) {
            return new Refused(ErrorCode.BUSY, "group '" + groupId + "' is full: group.max.size is " + membersMax)
                    .because(GroupErrorReason.GROUP_FULL);
        }

        /** Returns the error for a share group request that names a consumer group. */
        public static Refused noShareGroup(String groupId) {
            return new Refused(
                    ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                    "'" + groupId + "' is a consumer group, not a queue (a share group): choose another name, or"
                            + " delete that group");
        }

        public Refused because(GroupErrorReason why) {
            return new Refused(failure, Optional.of(why));
        }
    }

    /** The response to Heartbeat, Leave, Delete, EndTransaction, and to a ConsumerHeartbeat that leaves. */
    record Done() implements GroupReply {
        public static final Done INSTANCE = new Done();
    }

    /** The response to Join. Only the group's leader gets the list of members. */
    record Joined(
            int generationId,
            String protocolName,
            String leaderId,
            String memberId,
            List<JoinedMember> members,
            boolean skipsAssignment)
            implements GroupReply {
        public Joined {
            members = List.copyOf(members);
        }
    }

    /** A member in the join response to the group's leader. */
    record JoinedMember(String memberId, String instanceId, OpaqueBytes metadata) {}

    /** The response to Sync. */
    record Synced(OpaqueBytes assignment) implements GroupReply {}

    /** The response to ConsumerHeartbeat and ShareHeartbeat: the partitions that the member may read now. */
    record Assigned(int memberEpoch, Set<PartitionId> assignment, int heartbeatIntervalMs) implements GroupReply {
        public Assigned {
            assignment = Set.copyOf(assignment);
        }
    }

    /** The response to CommitOffsets, CommitInTransaction and DeleteOffsets, with results in request order. */
    record Committed(List<CommitResult> results) implements GroupReply {
        public Committed {
            results = List.copyOf(results);
        }
    }

    /** The outcome for one offset; {@link ErrorCode#NONE}: it is committed, or deleted. */
    record CommitResult(PartitionId partition, ErrorCode code, String message, Optional<GroupErrorReason> reason) {}

    /**
     * The response to FetchOffsets and FetchStableOffsets.
     *
     * @param unstable the partitions for which FetchStableOffsets is refused because a transaction has an offset
     *     pending; the caller retries
     * @param firstRecords where consumers start in partitions whose offsets a failover or a restore may have lost
     */
    record Offsets(
            SortedMap<PartitionId, CommittedOffset> offsets,
            Set<PartitionId> unstable,
            Map<PartitionId, Long> firstRecords)
            implements GroupReply {
        public Offsets {
            unstable = Set.copyOf(unstable);
            firstRecords = Collections.unmodifiableMap(new TreeMap<>(firstRecords));
        }
    }

    /** The response to Describe. */
    record Described(GroupOverview description) implements GroupReply {}
}
