package io.lograft.client.core.group;

import io.lograft.client.assign.MemberSubscription;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/** The requests that an SDK consumer sends to its coordinator in the classic group protocol. */
public sealed interface ClassicGroupRequest {

    /** JoinGroup. The response, which may be delayed, is {@link GroupMemberEvent.Joined}. */
    record Join(String memberId, MemberSubscription subscription, List<String> assignors)
            implements ClassicGroupRequest {
        public Join {
            assignors = List.copyOf(assignors);
        }
    }

    /**
     * SyncGroup, in which the leader sends all assignments. The response, which may be delayed, is
     * {@link GroupMemberEvent.Synced}.
     */
    record Sync(int generation, String memberId, Map<String, List<TopicPartition>> assignments)
            implements ClassicGroupRequest {
        public Sync {
            assignments = Map.copyOf(assignments);
        }
    }

    /** Heartbeat. The response is {@link GroupMemberEvent.Accepted}. */
    record Heartbeat(int generation, String memberId) implements ClassicGroupRequest {}

    /** LeaveGroup. The response is {@link GroupMemberEvent.Accepted}. */
    record Leave(String memberId) implements ClassicGroupRequest {}

    /** Queries the partitions assigned in this generation. The response is {@link GroupMemberEvent.Described}. */
    record Describe() implements ClassicGroupRequest {}
}
