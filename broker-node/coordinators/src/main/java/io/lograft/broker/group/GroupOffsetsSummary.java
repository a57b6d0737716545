package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;

/**
 * A summary of a consumer group's committed offsets and member count.
 *
 * @param pending the transactions that have sent offsets to the group, and whose outcome the group does not know yet
 */
public record GroupOffsetsSummary(
        String groupId,
        int memberCount,
        Map<PartitionId, CommittedOffset> offsets,
        List<GroupOverview.Pending> pending) {}
