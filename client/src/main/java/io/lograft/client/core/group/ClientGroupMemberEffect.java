package io.lograft.client.core.group;

import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.Set;

/**
 * An action that a consumer's {@link ClientGroupMemberStateMachine} returns. The caller carries out the actions in
 * order.
 *
 * <p>An <em>incarnation</em> is one period of group membership, from a join until the consumer loses all its
 * partitions. Incarnations are numbered, so that late events from an earlier membership can be recognized.
 */
public sealed interface ClientGroupMemberEffect {

    /**
     * Send a heartbeat, and answer with {@link ClientGroupMemberEvent.HeartbeatAccepted} or
     * {@link ClientGroupMemberEvent.Refused} of this number.
     *
     * @param memberEpoch as in the request, 0 to join, below 0 to leave
     * @param maxWaitMs how long the coordinator may wait for something new
     */
    record Send(long number, int memberEpoch, TopicSubscription subscription, Set<PartitionId> owned, long maxWaitMs)
            implements ClientGroupMemberEffect {
        public Send {
            owned = Set.copyOf(owned);
        }
    }

    /** Send this classic protocol request, and reply with an event of this number. */
    record Call(long number, ClassicGroupRequest call) implements ClientGroupMemberEffect {}

    /** The member may read these partitions, too. */
    record Assign(long incarnation, Set<PartitionId> partitions) implements ClientGroupMemberEffect {
        public Assign {
            partitions = Set.copyOf(partitions);
        }
    }

    /**
     * Stop reading these partitions, commit, and confirm with {@link ClientGroupMemberEvent.RevocationCompleted}. Other
     * members wait for them.
     */
    record Revoke(long incarnation, Set<PartitionId> partitions) implements ClientGroupMemberEffect {
        public Revoke {
            partitions = Set.copyOf(partitions);
        }
    }

    /** The member has lost all its partitions. Other members may already own them. */
    record Lose(Set<PartitionId> partitions) implements ClientGroupMemberEffect {
        public Lose {
            partitions = Set.copyOf(partitions);
        }
    }

    /** Report a fatal error to the application. The member stays out of the group until it subscribes again. */
    record Fail(Failure failure) implements ClientGroupMemberEffect {}

    /** The member has left as requested, or has stopped trying to notify the coordinator. */
    record Left() implements ClientGroupMemberEffect {
        public static final Left INSTANCE = new Left();
    }
}
