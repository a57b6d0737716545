/**
 * The metrics of a broker. Components see the small port {@link io.lograft.broker.metrics.BrokerMetrics} and nothing of
 * the library behind it; the metrics are defined in {@link io.lograft.broker.metrics.Metric}.
 */
package io.lograft.broker.metrics;
