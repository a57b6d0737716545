package io.lograft.broker.group.consumer;

import io.lograft.model.PartitionId;
import java.util.Set;

/**
 * A consumer group heartbeat whose response the coordinator delays until the member's epoch or assignment changes, or a
 * timeout expires.
 *
 * @param response the member's epoch and assignment when the delay began, kept to detect a change
 */
record LongPollGroupHeartbeat(long requestId, long endsAtMs, Response response) {

    /** The content of a heartbeat response. */
    record Response(int memberEpoch, Set<PartitionId> assignment) {
        static Response of(ConsumerGroupMember member) {
            return new Response(member.state().memberEpoch(), member.assigned());
        }
    }

    boolean hasResponseChanged(ConsumerGroupMember member) {
        return !response.equals(Response.of(member));
    }
}
