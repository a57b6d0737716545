package io.lograft.broker.cluster;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.validation.ProduceRules;

/**
 * The broker-wide values from which each local replica is configured: the broker epoch, and the default settings that a
 * topic may override.
 *
 * @param brokerEpoch this process's broker epoch
 * @param produce the validation rules for clients' batches
 */
public record ReplicaDefaults(long brokerEpoch, LogConfig log, ProduceRules produce, TopicTieredStorageConfig tier) {}
