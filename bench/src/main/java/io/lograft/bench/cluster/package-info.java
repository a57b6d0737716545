/**
 * Runs the Kafka and Lograft broker processes of the benchmark, with simulated disks and network links.
 * {@code BenchEnvironment} terminates them all.
 */
package io.lograft.bench.cluster;
