/**
 * {@code apply} and {@code export}: keep a cluster's topics, queues, subjects, roles, ACLs, quotas and settings in files.
 * {@link io.lograft.cli.apply.ApplyCommand} and {@link io.lograft.cli.apply.ExportCommand} are the entries.
 *
 * <p>This package has the calls to the cluster, through the public SDK. {@code file} reads the files, and {@code plan}
 * decides. All runs on the main thread.
 */
package io.lograft.cli.apply;
