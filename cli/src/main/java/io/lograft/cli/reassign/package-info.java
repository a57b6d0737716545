/**
 * {@code partition reassign …} and {@code broker decommission}: other replicas for partitions. {@link
 * io.lograft.cli.reassign.ReassignCommand} and {@link io.lograft.cli.reassign.DecommissionCommand} are the entries.
 *
 * <p>Package {@code metadata.placement} decides the moves. The commands ask the cluster by the public SDK, print, and
 * wait. They run on the main thread.
 */
package io.lograft.cli.reassign;
