package io.lograft.client.core.group;

import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.Set;

/**
 * The actions that a {@link Membership} asks for, in this order. A <em>stay</em> is the time from one joining to the
 * loss of all partitions; its number identifies late reactions to an earlier stay.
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

    /** The classic protocol: send this, and answer with an event of this number. */
    record Call(long number, ClassicCall call) implements MemberEffect {}

    /** The member may read these partitions, too. */
    record Assign(long stay, Set<PartitionId> partitions) implements MemberEffect {
        public Assign {
            partitions = Set.copyOf(partitions);
        }
    }

    /** Others wait for these partitions: read on no more, commit, and tell {@link MemberEvent.GaveUp}. */
    record Revoke(long stay, Set<PartitionId> partitions) implements MemberEffect {
        public Revoke {
            partitions = Set.copyOf(partitions);
        }
    }

    /** These partitions, all that the member had, may be another's already. */
    record Lose(Set<PartitionId> partitions) implements MemberEffect {
        public Lose {
            partitions = Set.copyOf(partitions);
        }
    }

    /** The application has to know: the member is out, and stays so until it subscribes again. */
    record Fail(Failure failure) implements MemberEffect {}

    /** The member has left as it was told to, or gave up telling so. */
    record Left() implements MemberEffect {
        public static final Left INSTANCE = new Left();
    }
}
