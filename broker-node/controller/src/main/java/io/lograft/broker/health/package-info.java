/**
 * Decides which brokers and log directories are sick.
 *
 * <p>Each heartbeat carries a broker's {@link io.lograft.broker.health.BrokerHealthSample}.
 * {@code SlowBrokerDetector} finds the brokers that commits wait for, and {@code SlownessCauseFinder} says why.
 * {@code BrokerStallDetector} finds what does not work at all.
 * {@link io.lograft.broker.health.BrokerHealthEvaluator} follows the symptoms over time, and turns them into verdicts.
 * The verdicts go into the metadata, where {@code SickReplicaPolicy} decides what they mean for each partition.
 *
 * <p>Everything here is pure. The shell is {@code BrokerHealthRuntime} in the package {@code controller}.
 */
package io.lograft.broker.health;
