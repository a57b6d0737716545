package io.lograft.metadata.command;

import io.lograft.model.PartitionId;

/**
 * The log directory that holds a broker's replica of a partition, as the broker reports it to the controller (compare
 * KIP-858).
 */
public record DirectoryAssignment(PartitionId partition, DirectoryId directory) {}
