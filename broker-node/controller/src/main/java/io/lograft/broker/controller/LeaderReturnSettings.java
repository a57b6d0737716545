package io.lograft.broker.controller;

/**
 * When leaderships return to their preferred replicas.
 *
 * @param isEnabled {@code auto.leader.rebalance.enable}
 * @param checkIntervalMs how often the controller looks for partitions that another replica leads ({@code
 *     leader.imbalance.check.interval.seconds})
 * @param delayMs how long a broker that has returned follows before it leads ({@code leader.rebalance.delay.ms})
 */
public record LeaderReturnSettings(boolean isEnabled, long checkIntervalMs, long delayMs) {}
