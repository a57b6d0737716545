/**
 * {@code cluster …} and {@code broker …}: a running cluster with its events, and its brokers with their settings.
 * {@link io.lograft.cli.cluster.ClusterCommand} and {@link io.lograft.cli.cluster.BrokerCommand} are the entries. The
 * verbs that work on a broker of this machine are in {@code cli.broker}. Runs on the main thread; uses the public SDK
 * only.
 */
package io.lograft.cli.cluster;
