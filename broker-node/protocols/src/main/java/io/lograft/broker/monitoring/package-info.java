/**
 * Monitoring data for operators: cluster events, the age of problems, traffic by topic, consumer lag, and recent metric
 * history.
 */
package io.lograft.broker.monitoring;
