package io.lograft.client.core.group;

import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.Set;

/**
 * The actions that a consumer's {@link Membership} returns, to be carried out in order. An <em>incarnation</em> lasts
 * from a join until all partitions are lost. Its number identifies late events from an earlier one.
 */
public sealed interface MemberEffect {

    /**
     * Send a heartbeat, and answer with {@link MemberEvent.Answered} or {@link MemberEvent.Refused} of this number.
     *
     * @param memberEpoch as in the request, 0 to join, below 0 to leave
     * @param maxWaitMs how long the coordinator may wait for something new
     */
    record Send(long number, int memberEpoch, TopicSelection subscription, Set<PartitionId> owned, long maxWaitMs)
            implements MemberEffect {
        public Send {
            owned = Set.copyOf(owned);
        }
    }

    /** Send this classic protocol request, and reply with an event of this number. */
    record Call(long number, ClassicCall call) implements MemberEffect {}

    /** The member may read these partitions, too. */
    record Assign(long stay, Set<PartitionId> partitions) implements MemberEffect {
        public Assign {
            partitions = Set.copyOf(partitions);
        }
    }

    /**
     * Stop reading these partitions, commit, and confirm with {@link MemberEvent.GaveUp}. Other members wait for them.
     */
    record Revoke(long stay, Set<PartitionId> partitions) implements MemberEffect {
        public Revoke {
            partitions = Set.copyOf(partitions);
        }
    }

    /** The member has lost all its partitions. Other members may already own them. */
    record Lose(Set<PartitionId> partitions) implements MemberEffect {
        public Lose {
            partitions = Set.copyOf(partitions);
        }
    }

    /** Report a fatal error to the application. The member stays out of the group until it subscribes again. */
    record Fail(Failure failure) implements MemberEffect {}

    /** The member has left as requested, or has stopped trying to notify the coordinator. */
    record Left() implements MemberEffect {
        public static final Left INSTANCE = new Left();
    }
}
