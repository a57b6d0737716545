package io.lograft.broker.host.life;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;

/**
 * Identifies a replica by partition id and log directory. Its files are stored under the partition's name, which a
 * later topic may reuse.
 */
public record ReplicaLocation(PartitionId id, DirectoryId directory) {}
