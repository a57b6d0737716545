package io.lograft.broker.group.consumer;

import io.lograft.model.PartitionId;
import java.util.Set;

/**
 * A consumer group heartbeat whose response is held until the member's epoch or assignment changes, or the wait ends.
 *
 * @param told the response as it was when the wait began
 */
record HeldHeartbeat(long requestId, long endsAtMs, Told told) {

    /** The content of a heartbeat response. */
    record Told(int memberEpoch, Set<PartitionId> assignment) {
        static Told to(Member member) {
            return new Told(member.state().memberEpoch(), member.assigned());
        }
    }

    boolean hasNews(Member member) {
        return !told.equals(Told.to(member));
    }
}
