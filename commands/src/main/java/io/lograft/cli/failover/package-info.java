/**
 * The command {@code perf failover}, which measures how long clients cannot write while brokers are killed, paused,
 * stopped and restarted under a steady load.
 *
 * <p>{@link io.lograft.cli.failover.PerfFailoverCommand} is the entry. {@code PerfFailoverTrial} injects one fault and
 * waits for recovery. {@code PerfFailoverStatsWindow} collects the statistics, and is pure.
 *
 * <p>Two threads run besides the command's: that of {@code FailoverLoadGenerator}, and the SDK's callback thread. The
 * window's lock guards their shared state.
 */
package io.lograft.cli.failover;
