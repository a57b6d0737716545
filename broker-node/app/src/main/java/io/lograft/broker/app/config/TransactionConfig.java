package io.lograft.broker.app.config;

import io.lograft.broker.transaction.TransactionSettings;

/**
 * Transactions.
 *
 * @param partitionCount of the internal topic {@code __transaction_state} when it is created
 * @param replicationFactor of that topic; lowered to the number of brokers that the cluster has
 * @param segmentBytes the size of its segments
 */
public record TransactionConfig(
        TransactionSettings settings, int partitionCount, int replicationFactor, int segmentBytes) {}
