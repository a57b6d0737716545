package io.lograft.metadata.command;

/**
 * A feature that a cluster may use only from a {@link MetadataVersion} on, because older brokers cannot take part in it
 * or cannot read what it stores. Code asks for the feature, and never compares version numbers:
 *
 * <pre>{@code
 * if (image.supports(Feature.STORE_MARKER)) { ... }
 * }</pre>
 *
 * <p>The version of a released feature never changes, because every voter must replay the metadata log alike. The
 * features of {@link MetadataVersion#OLDEST_SERVED} and before have no constants, because every broker may use them.
 */
public enum Feature {
    /** Noticing a quorum that has gone back by only a few changes. */
    SENT_INDEXES(11),
    /**
     * The controller's check that no automatic creation takes a deleted topic's name. Below this version,
     * only the broker that is asked checks the name, in the metadata that it has.
     */
    AUTOMATIC_CREATIONS(11),
    /** Kafka Streams applications that wait after a failover or restore. */
    UNCONFIRMED_CHANGELOGS(11),
    /**
     * Groups without an offset that start at the first record after a failover or restore. A restore of the metadata
     * sets it at any version.
     */
    EARLIEST_RESET(11),
    /** The marker that finds brokers which share no remote storage. */
    STORE_MARKER(11),
    /** {@code cluster restore-files}. A broker whose files are marked as a copy raises the metadata version itself. */
    COPY_RESTORES(11),
    /** A starting broker reports many logs under one registration. Below this version, each part takes two more. */
    LOG_REPORTS(11),
    /** Brokers announce how many replicas they may have. Below this version, there is no limit. */
    REPLICA_LIMITS(11),
    /** No new schema ids if a mirror leaves schemas behind. A restore of the metadata sets the pause at any version. */
    PAUSED_SCHEMA_IDS(11);

    private final int version;

    Feature(int version) {
        this.version = version;
    }

    /** Returns the first metadata version that has this feature. */
    public int version() {
        return version;
    }

    public boolean isSupportedAt(int metadataVersion) {
        return metadataVersion >= version;
    }
}
