/**
 * Runs the Kafka and Lograft broker processes of the benchmark, with simulated disks and network links.
 * {@code Workbench} terminates them all.
 */
package io.lograft.bench.cluster;
