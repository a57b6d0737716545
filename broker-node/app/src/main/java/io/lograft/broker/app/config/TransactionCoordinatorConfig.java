package io.lograft.broker.app.config;

import io.lograft.broker.budget.TransactionalIdMemoryBudget;
import io.lograft.broker.transaction.TransactionSettings;

/**
 * The broker's configuration of the transaction coordinator and of {@code __transaction_state}.
 *
 * @param partitionCount the partition count with which that topic is created
 * @param replicationFactor its replication factor, capped at the number of brokers
 * @param segmentBytes its greatest segment size
 */
public record TransactionCoordinatorConfig(
        TransactionSettings settings,
        int partitionCount,
        int replicationFactor,
        int segmentBytes,
        TransactionalIdMemoryBudget budget) {}
