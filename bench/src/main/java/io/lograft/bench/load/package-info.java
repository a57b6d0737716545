/**
 * The benchmark's client libraries, each behind a {@code BenchClientAdapter}, and the workloads that run on all of
 * them.
 */
package io.lograft.bench.load;
