package io.lograft.broker.app.config;

import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.group.GroupCoordinatorSettings;

/**
 * The broker's configuration of the group coordinator and of {@code __consumer_offsets}.
 *
 * @param settings limits and timeouts
 * @param partitionCount the partition count with which that topic is created
 * @param replicationFactor its replication factor, capped at the number of brokers
 * @param segmentBytes its greatest segment size
 */
public record GroupCoordinatorConfig(
        GroupCoordinatorSettings settings,
        int partitionCount,
        int replicationFactor,
        int segmentBytes,
        GroupCoordinatorMemoryBudget budget) {}
