package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A summary of a consumer group's committed offsets and member count.
 *
 * @param outputs the topics that the group's transactions write to
 * @param pending the transactions that have sent offsets to the group, and whose outcome the group does not know yet
 */
public record GroupOffsetsSummary(
        String groupId,
        int memberCount,
        Map<PartitionId, CommittedOffset> offsets,
        Set<TopicId> outputs,
        List<GroupOverview.Pending> pending) {}
