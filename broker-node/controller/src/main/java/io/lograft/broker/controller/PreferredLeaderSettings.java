package io.lograft.broker.controller;

/**
 * The settings for automatic preferred leader election.
 *
 * @param isEnabled {@code auto.leader.rebalance.enable}
 * @param checkIntervalMs how often the controller checks for non-preferred leaders
 *     ({@code leader.imbalance.check.interval.seconds})
 * @param delayMs how long a returned broker follows before it leads ({@code leader.rebalance.delay.ms})
 */
public record PreferredLeaderSettings(boolean isEnabled, long checkIntervalMs, long delayMs) {}
