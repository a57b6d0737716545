/** The processes of the brokers of both systems, with simulated disks and links. {@code Workbench} ends them all. */
package io.lograft.bench.cluster;
