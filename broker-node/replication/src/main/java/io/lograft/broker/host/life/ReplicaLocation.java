package io.lograft.broker.host.life;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;

/**
 * Identifies a replica by partition id and log directory. The partition's name, under which the replica's files are
 * stored, is not enough, because a later topic may reuse that name.
 */
public record ReplicaLocation(PartitionId id, DirectoryId directory) {}
