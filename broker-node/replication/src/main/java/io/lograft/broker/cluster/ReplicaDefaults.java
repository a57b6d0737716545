package io.lograft.broker.cluster;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.TierConfig;
import io.lograft.broker.validation.ProduceRules;

/**
 * The broker's settings, which hold where a replica's topic has none.
 *
 * @param brokerEpoch this process's registration
 * @param produce what batches from clients must be like
 */
public record ReplicaDefaults(long brokerEpoch, LogConfig log, ProduceRules produce, TierConfig tier) {}
