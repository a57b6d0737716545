/**
 * The commands that give partitions other replicas: {@code partition reassign …}, {@code cluster rebalance}, {@code
 * cluster balance status}, and {@code broker decommission}, {@code replace} and {@code maintenance}.
 *
 * <p>The controller decides most moves. Package {@code metadata.placement} makes the plan of a reassignment, and {@code
 * cli.planning} checks a decommission beforehand. The commands ask the cluster by the public SDK, print, and wait. They run on
 * the main thread.
 */
package io.lograft.cli.reassign;
