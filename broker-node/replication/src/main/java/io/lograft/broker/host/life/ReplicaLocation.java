package io.lograft.broker.host.life;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;

/**
 * Identifies a replica on this broker by topic id, partition number and log directory. The partition's name, under
 * which the replica's files are stored, is not enough, because a later topic may reuse that name.
 */
public record ReplicaLocation(PartitionId id, DirectoryId directory) {}
