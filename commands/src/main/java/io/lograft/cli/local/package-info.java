/**
 * Development clusters on this machine: {@code local start} and the other {@code local} commands.
 *
 * <p>{@link io.lograft.cli.local.LocalClusterLayout} computes ports, directories and configuration, and changes
 * nothing. {@link io.lograft.cli.local.LocalCluster} starts, probes, stops and kills a process for each broker. Its
 * state is in the cluster's directory, so each command finds the processes that an earlier one started.
 *
 * <p>Failures use the codes of {@link io.lograft.cli.CliFailure}. Everything runs on the command's thread.
 *
 * <p>Brokers are separate processes. Of their code, only the marks and states of processes are used here.
 */
package io.lograft.cli.local;
