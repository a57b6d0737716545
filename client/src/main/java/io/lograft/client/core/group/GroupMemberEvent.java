package io.lograft.client.core.group;

import io.lograft.client.assign.MemberSubscription;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The inputs of a consumer's {@link GroupMemberCore}: application calls, coordinator responses and ticks.
 */
public sealed interface GroupMemberEvent {

    /** The application sets or replaces its subscription. */
    record Subscribed(TopicSubscription subscription) implements GroupMemberEvent {}

    /** The application wants to read nothing any more, and has given all partitions up. */
    record Unsubscribed() implements GroupMemberEvent {
        public static final Unsubscribed INSTANCE = new Unsubscribed();
    }

    /** The coordinator answered the heartbeat of this number. */
    record HeartbeatAccepted(long number, int memberEpoch, Set<PartitionId> assignment, int intervalMs)
            implements GroupMemberEvent {
        public HeartbeatAccepted {
            assignment = Set.copyOf(assignment);
        }
    }

    /**
     * The classic protocol: the coordinator answered the join of this number.
     *
     * @param assignor the one in use
     * @param members the subscriptions of all members, only for the leader; their order decides which member keeps more
     * @param skipsAssignment the leader is not to reassign
     */
    record Joined(
            long number,
            int generation,
            String assignor,
            String memberId,
            String leaderId,
            Map<String, MemberSubscription> members,
            boolean skipsAssignment)
            implements GroupMemberEvent {
        public Joined {
            members = Collections.unmodifiableMap(new LinkedHashMap<>(members));
        }
    }

    /** The classic protocol: the coordinator answered the sync of this number. */
    record Synced(long number, List<TopicPartition> partitions) implements GroupMemberEvent {
        public Synced {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * The classic protocol: the response to the describe request of this number, with the partitions of all members.
     */
    record Described(long number, List<TopicPartition> partitions) implements GroupMemberEvent {
        public Described {
            partitions = List.copyOf(partitions);
        }
    }

    /** The classic protocol: the coordinator took the heartbeat or leave of this number. */
    record Accepted(long number) implements GroupMemberEvent {}

    /** The classic protocol: the topics' metadata have changed. */
    record ViewChanged(ClientMetadataSnapshot view) implements GroupMemberEvent {}

    /** The call of this number failed. */
    record Refused(long number, Failure failure) implements GroupMemberEvent {}

    /**
     * The application has stopped reading the partitions of a {@link GroupMemberEffect.Revoke} in this
     * incarnation.
     */
    record RevocationCompleted(long incarnation, Set<PartitionId> partitions) implements GroupMemberEvent {
        public RevocationCompleted {
            partitions = Set.copyOf(partitions);
        }
    }

    /** The application polls again, after the member left because it did not. */
    record PollsAgain() implements GroupMemberEvent {
        public static final PollsAgain INSTANCE = new PollsAgain();
    }

    /**
     * Time has passed.
     *
     * @param idleSinceMs since when the application does not poll; {@link #POLLING} if it does
     */
    record Tick(long idleSinceMs) implements GroupMemberEvent {
        public static final long POLLING = Long.MAX_VALUE;
    }
}
