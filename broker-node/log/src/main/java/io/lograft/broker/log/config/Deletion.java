package io.lograft.broker.log.config;

/** The ways in which a broker deletes a partition's data by itself. Each asks the partition's {@link DeletionGate} first. */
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
    OBJECTS
}
