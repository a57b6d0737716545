/**
 * Group and queue offset backups before metadata version 7, as 0.3.0 and 0.4.0 write them. Each coordinator saves its
 * own offsets, with checkpoints for stages, which are groups that write to other topics.
 *
 * <p>{@link io.lograft.broker.remote.legacy.LegacyOffsetBackupSet} reads them, and
 * {@link io.lograft.broker.remote.legacy.LegacyOffsetRestorePlan} chooses the offsets for a restore.
 * {@link io.lograft.broker.remote.legacy.LegacyOffsetBackupScheduler} writes them until the cluster's metadata version
 * is raised, because the older brokers of a rolling upgrade cannot take part in a restore point.
 */
package io.lograft.broker.remote.legacy;
