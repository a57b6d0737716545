package io.lograft.client.core.group;

import io.lograft.client.assign.MemberSubscription;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/** The requests that a member of the classic protocol sends to the coordinator. */
public sealed interface ClassicCall {

    /** Joins, or joins again; answered with {@link MemberEvent.Joined}, perhaps late. */
    record Join(String memberId, MemberSubscription subscription, List<String> assignors) implements ClassicCall {
        public Join {
            assignors = List.copyOf(assignors);
        }
    }

    /**
     * Asks for the assignment, and as the leader brings all; answered with {@link MemberEvent.Synced}, perhaps late.
     */
    record Sync(int generation, String memberId, Map<String, List<TopicPartition>> assignments) implements ClassicCall {
        public Sync {
            assignments = Map.copyOf(assignments);
        }
    }

    /** Still there; answered with {@link MemberEvent.Accepted}. */
    record Heartbeat(int generation, String memberId) implements ClassicCall {}

    /** Goes; answered with {@link MemberEvent.Accepted}. */
    record Leave(String memberId) implements ClassicCall {}

    /** Asks which partitions the generation has been given; answered with {@link MemberEvent.Described}. */
    record Describe() implements ClassicCall {}
}
