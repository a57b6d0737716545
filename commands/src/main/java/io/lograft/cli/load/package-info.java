/**
 * The load and the audit that {@code perf}, {@code perf failover} and {@code quickstart} share.
 * {@link io.lograft.cli.load.LoadTestRateLimiter} sends records when they are due,
 * {@link io.lograft.cli.load.LoadTestAckStats} counts what became of them, and
 * {@link io.lograft.cli.load.LoadTestSequenceVerifier} checks that each came back once and in order.
 *
 * <p>The commands bring the records, the threads and the reports. This package uses the public SDK's exception and
 * HdrHistogram. The integration tests keep an audit of their own, so that a fault here cannot hide one in the broker.
 */
package io.lograft.cli.load;
