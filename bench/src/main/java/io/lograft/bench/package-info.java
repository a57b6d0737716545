/**
 * The benchmark program, which {@code bench/run} starts. Its entry is {@link io.lograft.bench.BenchMain}.
 *
 * <p>The packages use each other in this order: {@code wide} and {@code cases} say what is measured, {@code run}
 * takes a case through its rounds, {@code load} has the clients, and {@code cluster} has the brokers' processes. {@code report} turns the
 * results into tables and plots, and uses none of the others. The program reads {@code /proc}, so it needs Linux.
 */
package io.lograft.bench;
