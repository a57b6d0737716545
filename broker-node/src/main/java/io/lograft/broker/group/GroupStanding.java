package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import java.util.Map;

/** How many members a group has, and how far it has committed. */
public record GroupStanding(String groupId, int memberCount, Map<PartitionId, CommittedOffset> offsets) {}
