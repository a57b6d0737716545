/**
 * Decides which brokers and log directories are sick.
 *
 * <p>Each heartbeat carries a broker's {@link io.lograft.broker.health.Vitals}. {@code HealthSurvey} compares those of
 * all brokers at one moment, and finds the symptoms. {@link io.lograft.broker.health.HealthJudge} follows the symptoms
 * over time, and turns them into verdicts. The verdicts go into the metadata, where {@code SickReplicas} decides what
 * they mean for each partition.
 *
 * <p>Everything here is pure. The shell is {@code HealthRuntime} in the package {@code controller}.
 */
package io.lograft.broker.health;
