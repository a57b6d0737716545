/**
 * Decides how the damaged offset ranges of a replica are repaired from other copies. The entry point is {@link
 * io.lograft.broker.host.repair.ReplicaRepairCore}. Does no I/O; {@code ReplicaRepairer} executes its steps.
 */
package io.lograft.broker.host.repair;
