/**
 * Clusters on this machine, for development: {@code local start} and its kin.
 *
 * <p>{@link io.lograft.cli.local.LocalLayout} decides (ports, directories, configuration text) and touches nothing;
 * {@link io.lograft.cli.local.LocalCluster} does: it starts a process for each broker, asks whether they are ready,
 * stops and kills them. Its state lies in the cluster's directory, so every command finds the processes that an earlier
 * one started.
 *
 * <p>Codes of failures are those of {@link io.lograft.cli.CliFailure}.
 *
 * <p>Threading: one thread, that of the command.
 *
 * <p>Brokers are other processes. Of their code, only the marks and states of processes are used here.
 */
package io.lograft.cli.local;
