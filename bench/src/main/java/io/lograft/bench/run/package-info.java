/** Takes each case through its warm-up and its rounds, one system at a time and within the run's time. */
package io.lograft.bench.run;
