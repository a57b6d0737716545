/** The clients, each behind a {@code LoadDriver}, and the loads that are the same for all of them. */
package io.lograft.bench.load;
