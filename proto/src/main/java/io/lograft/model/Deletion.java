package io.lograft.model;

/** The ways in which a broker deletes data by itself. Each asks a {@link DeletionGate} first. */
public enum Deletion {
    /** {@code retention.ms} and {@code local.retention.ms}, and a mirror that follows its source's start offset. */
    BY_AGE,
    /** {@code retention.bytes} and {@code local.retention.bytes}. */
    BY_SIZE,
    /** Compaction removes the records whose keys have newer ones. */
    COMPACTION,
    /** Compaction removes expired tombstones and transaction markers. */
    TOMBSTONES,
    /** The objects in remote storage that the partition no longer needs. */
    OBJECTS,
    /** The objects in remote storage of a deleted topic, or of the cluster that this one was restored from. */
    ABANDONED_OBJECTS,
    /** Older backups of the metadata and of the coordinators' state. */
    BACKUPS,
    /** The logs that no replica uses: those that were removed, set aside or never claimed. */
    UNUSED_LOGS,
    /** Expired groups and offsets, and the offsets and queue states of a topic that is gone. */
    GROUP_STATE
}
