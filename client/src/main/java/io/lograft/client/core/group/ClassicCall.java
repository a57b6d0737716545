package io.lograft.client.core.group;

import io.lograft.client.assign.MemberSubscription;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/** The requests that an SDK consumer sends to its coordinator in the classic group protocol. */
public sealed interface ClassicCall {

    /** JoinGroup. The response, which may be delayed, is {@link MemberEvent.Joined}. */
    record Join(String memberId, MemberSubscription subscription, List<String> assignors) implements ClassicCall {
        public Join {
            assignors = List.copyOf(assignors);
        }
    }

    /**
     * SyncGroup, in which the leader sends all assignments. The response, which may be delayed, is
     * {@link MemberEvent.Synced}.
     */
    record Sync(int generation, String memberId, Map<String, List<TopicPartition>> assignments) implements ClassicCall {
        public Sync {
            assignments = Map.copyOf(assignments);
        }
    }

    /** Heartbeat. The response is {@link MemberEvent.Accepted}. */
    record Heartbeat(int generation, String memberId) implements ClassicCall {}

    /** LeaveGroup. The response is {@link MemberEvent.Accepted}. */
    record Leave(String memberId) implements ClassicCall {}

    /** Queries the partitions assigned in this generation. The response is {@link MemberEvent.Described}. */
    record Describe() implements ClassicCall {}
}
