/**
 * Decides what {@code apply} changes and what {@code export} writes. {@link io.lograft.cli.apply.plan.ApplyPlanner}
 * compares the files with a snapshot of the cluster, and {@link io.lograft.cli.apply.plan.ClusterExporter} turns a
 * snapshot into a file. Both are pure: they use no connection, file, clock or thread.
 *
 * <p>No state is kept between runs. Each step leaves a cluster from which the planner finds the remaining steps, so a
 * run that was killed can be repeated.
 */
package io.lograft.cli.apply.plan;
