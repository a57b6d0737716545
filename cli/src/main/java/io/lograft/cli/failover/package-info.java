/**
 * The command {@code perf failover}, which measures how long clients cannot write while brokers are killed, paused,
 * stopped and restarted under a steady load.
 *
 * <p>{@link io.lograft.cli.failover.FailoverCommand} is the entry. {@code Trial} injects one fault and waits for
 * recovery. {@code Window} collects the statistics, and is pure.
 *
 * <p>Two threads run besides the command's: that of {@code SteadyLoad}, and the SDK's callback thread. The window's
 * lock guards their shared state.
 */
package io.lograft.cli.failover;
