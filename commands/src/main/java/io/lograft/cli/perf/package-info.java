/**
 * The commands {@code perf produce}, {@code perf consume} and {@code perf latency}: load on a topic, with rates,
 * latencies, CPU time and the durability settings that the figures were measured under.
 *
 * <p>{@link io.lograft.cli.perf.PerfCommand} is the entry. {@code PerfPayload}, {@code PerfOffsetContinuityVerifier},
 * {@code PerfPayloadVerifier} and {@code PerfLatencyTracker} decide and are pure; the rest talks to the cluster by the
 * public SDK, on the command's own thread. The SDK's callback thread counts in {@code PerfProduceStats} and
 * {@code PerfLatencyTracker} alone; the latter is shared with the thread on which {@code PerfLatencyRun} reads, too,
 * and has a lock. Package {@code cli.load} paces and counts the records.
 */
package io.lograft.cli.perf;
