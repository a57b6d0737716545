/**
 * Development clusters on this machine: {@code local start} and the other {@code local} commands.
 *
 * <p>{@link io.lograft.cli.local.LocalClusterLayout} computes ports, directories and configuration, and changes
 * nothing. {@link io.lograft.cli.local.LocalCluster} starts and stops the brokers, and
 * {@link io.lograft.cli.local.LocalClusterConfigurer} changes what they are started with. The
 * {@link io.lograft.cli.local.LocalClusterState} is in the cluster's directory, and so are the files through which
 * {@link io.lograft.cli.local.LocalBrokerProcesses} finds the processes that an earlier command started.
 *
 * <p>Failures use the codes of {@link io.lograft.cli.CliFailure}. Everything runs on the command's thread.
 *
 * <p>Brokers are separate processes. Of their code, only the marks and states of processes are used here.
 */
package io.lograft.cli.local;
