/** The benchmark's client libraries, each behind a {@code LoadDriver}, and the workloads that run on all of them. */
package io.lograft.bench.load;
