package io.lograft.client.core.group;

import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.Set;

/**
 * An action that a consumer's {@link GroupMemberCore} returns. The caller carries out the actions in
 * order.
 *
 * <p>An <em>incarnation</em> is one period of group membership, from a join until the consumer loses all its
 * partitions. Incarnations are numbered, so that late events from an earlier membership can be recognized.
 */
public sealed interface GroupMemberEffect {

    /**
     * Send a heartbeat, and answer with {@link GroupMemberEvent.HeartbeatAccepted} or
     * {@link GroupMemberEvent.Refused} of this number.
     *
     * @param memberEpoch as in the request, 0 to join, below 0 to leave
     * @param maxWaitMs how long the coordinator may wait for something new
     */
    record Send(long number, int memberEpoch, TopicSubscription subscription, Set<PartitionId> owned, long maxWaitMs)
            implements GroupMemberEffect {
        public Send {
            owned = Set.copyOf(owned);
        }
    }

    /** Send this classic protocol request, and reply with an event of this number. */
    record Call(long number, ClassicGroupRequest call) implements GroupMemberEffect {}

    /** The member may read these partitions, too. */
    record Assign(long incarnation, Set<PartitionId> partitions) implements GroupMemberEffect {
        public Assign {
            partitions = Set.copyOf(partitions);
        }
    }

    /**
     * Stop reading these partitions, commit, and confirm with {@link GroupMemberEvent.RevocationCompleted}. Other
     * members wait for them.
     */
    record Revoke(long incarnation, Set<PartitionId> partitions) implements GroupMemberEffect {
        public Revoke {
            partitions = Set.copyOf(partitions);
        }
    }

    /** The member has lost all its partitions. Other members may already own them. */
    record Lose(Set<PartitionId> partitions) implements GroupMemberEffect {
        public Lose {
            partitions = Set.copyOf(partitions);
        }
    }

    /** Report a fatal error to the application. The member stays out of the group until it subscribes again. */
    record Fail(Failure failure) implements GroupMemberEffect {}

    /** The member has left as requested, or has stopped trying to notify the coordinator. */
    record Left() implements GroupMemberEffect {
        public static final Left INSTANCE = new Left();
    }
}
