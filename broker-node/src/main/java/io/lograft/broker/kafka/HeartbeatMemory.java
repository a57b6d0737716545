package io.lograft.broker.kafka;

import io.lograft.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;

/**
 * What members have said in earlier heartbeats: a client leaves out what has not changed, and says all of it again after its
 * connection broke. Owned by: the connection's network loop.
 */
final class HeartbeatMemory {
    /** A client has one member on a connection; one that is forgotten joins again. */
    private static final int MEMBERS_MAX = 16;

    private final SequencedMap<String, Said> members = new LinkedHashMap<>();

    /** Everything that a member has said of itself. */
    static final class Said {
        String instanceId = "";
        String assignor = "";
        String topicPattern = "";
        List<String> topics = List.of();
        Set<PartitionId> owned = Set.of();
        int rebalanceTimeoutMs;
    }

    /** With what the request adds; null where the member has to say all of it first. */
    Said update(ConsumerGroupHeartbeatRequestData request, Set<PartitionId> owned) {
        String key = request.groupId() + "\n" + request.memberId();
        if (request.memberEpoch() < 0) {
            Said last = Objects.requireNonNullElseGet(members.remove(key), Said::new);
            last.instanceId = Objects.requireNonNullElse(request.instanceId(), last.instanceId);
            return last;
        }
        Said said = request.memberEpoch() == 0 ? new Said() : members.get(key);
        if (said == null) {
            if (request.subscribedTopicNames() == null && request.subscribedTopicRegex() == null) {
                return null;
            }
            said = new Said();
        }
        members.putLast(key, said);
        if (members.size() > MEMBERS_MAX) {
            members.pollFirstEntry();
        }
        said.instanceId = request.instanceId() == null ? said.instanceId : request.instanceId();
        said.assignor = request.serverAssignor() == null ? said.assignor : request.serverAssignor();
        said.topics = request.subscribedTopicNames() == null ? said.topics : request.subscribedTopicNames();
        said.topicPattern = request.subscribedTopicRegex() == null ? said.topicPattern : request.subscribedTopicRegex();
        said.rebalanceTimeoutMs =
                request.rebalanceTimeoutMs() < 0 ? said.rebalanceTimeoutMs : request.rebalanceTimeoutMs();
        said.owned = owned == null ? said.owned : owned;
        return said;
    }

    /** True for a member whose partitions the coordinator assigns. */
    boolean knows(String groupId, String memberId) {
        return members.containsKey(groupId + "\n" + memberId);
    }
}
