/**
 * Reads the group and queue offset backups that clusters wrote below metadata version 7. Each coordinator saved its own
 * offsets, with checkpoints for stages, which are groups that write to other topics.
 *
 * <p>{@link io.lograft.broker.remote.legacy.LegacyOffsetBackupSet} reads them, and
 * {@link io.lograft.broker.remote.legacy.LegacyOffsetRestorePlan} chooses the offsets for a restore.
 */
package io.lograft.broker.remote.legacy;
