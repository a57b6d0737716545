/**
 * Decides which brokers and log directories are sick.
 *
 * <p>Each heartbeat carries a broker's {@link io.lograft.broker.health.BrokerHealthSample}.
 * {@code BrokerSymptomDetector} compares those of all brokers at one moment, and finds the symptoms.
 * {@link io.lograft.broker.health.BrokerHealthEvaluator} follows the symptoms over time, and turns them into verdicts.
 * The verdicts go into the metadata, where {@code SickReplicaPolicy} decides what they mean for each partition.
 *
 * <p>Everything here is pure. The shell is {@code BrokerHealthRuntime} in the package {@code controller}.
 */
package io.lograft.broker.health;
