package io.lograft.broker.host.life;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;

/** A replica in a log directory. Its files lie under the partition's name, which outlives the topic's id. */
public record Place(PartitionId id, DirectoryId directory) {}
