package io.lograft.metadata.legacy;

import io.lograft.metadata.image.ClusterImage;

/**
 * The differences between the metadata versions up to 9, each with the first version that has it. They all lack what
 * version 10 brought: missing and moved logs, removed directories, lossless epochs, and the names that a mirror keeps.
 */
enum LegacyFeature {
    FORGET_BROKER(2),
    KAFKA_ADDRESSES(2),
    /** A topic that is created with too few replicas notes how many it wants. */
    WANTED_REPLICAS(3),
    /** The names of the internal topics for transactions and queues are reserved. */
    COORDINATOR_TOPICS(5),
    /** A topic keeps {@code min.insync.replicas} among its own settings, and not only in its field. */
    OWN_MINIMUM(5),
    /** Includes the reserved name of its topic, ACLs on subjects, and the registry of a mirror's source. */
    SCHEMAS(6),
    /** Reassignments have reasons, and an operator's choice of replicas pins a partition. */
    PINNED_PARTITIONS(6),
    /** A restored topic keeps its history and the epoch of the restore, and its replicas get no directories. */
    RESTORE_EPOCHS(6),
    /** A changed rate applies to the running reassignments. */
    REASSIGNMENT_RETHROTTLE(7),
    SEALED_TOPICS(7),
    OFFSET_JUMPS(7),
    RENAMED_EPOCHS(7),
    REPLICA_ADOPTION(7),
    /** A restored topic notes the time, and a partition that is added to it begins after an unclean epoch. */
    RESTORE_HOLDS(8),
    /** A partition keeps more than three gaps of offsets. */
    OLDER_OFFSET_GAPS(8),
    /** The replica that takes over from a sick leader may complete a reassignment. */
    SICK_LEADER_ENDS_MOVE(8),
    MIRROR_HOLDS(8),
    /** Includes the mark on a deleted topic whose name was reused. */
    TOPIC_INCARNATIONS(8),
    /** A topic keeps {@code flush.mode} among its own settings, and bounds on unflushed records imply {@code commit}. */
    OWN_FLUSH_MODE(8),
    /** Elections compare the logs of restarted replicas. */
    COMPARED_LOGS(9),
    QUORUM_BY_DEFAULT(9);

    private final int version;

    LegacyFeature(int version) {
        this.version = version;
    }

    boolean isMissingIn(ClusterImage image) {
        return isMissingAt(image.metadataVersion());
    }

    boolean isMissingAt(int metadataVersion) {
        return metadataVersion < version;
    }
}
