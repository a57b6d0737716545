/** Runs each benchmark case's warm-up and rounds, one system at a time and within the run's time budget. */
package io.lograft.bench.run;
