package io.lograft.metadata.command;

import io.lograft.model.PartitionId;

/**
 * A partition leader's request that the controller transfer its leadership to another live replica.
 *
 * @param leader the leader's id and broker epoch
 * @param leaderEpoch the leader's epoch; the request is stale if the partition has another one
 */
public record HandOverRequest(PartitionId partition, BrokerRef leader, int leaderEpoch) {}
