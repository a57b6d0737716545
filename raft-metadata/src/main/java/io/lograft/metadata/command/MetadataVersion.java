package io.lograft.metadata.command;

/**
 * The range of metadata versions that this build supports, like Kafka's {@code metadata.version}. A cluster's version
 * decides which {@link Feature}s it may use. It can be raised once all voters and all live brokers support the new one.
 */
public final class MetadataVersion {
    /** Every cluster is formed with this version, so that a voter of any build can take part. */
    public static final int FIRST = 1;

    /** The lowest version at which brokers serve. A cluster below it is raised first. */
    public static final int OLDEST_SERVED = 10;

    /** The highest version that this build supports. */
    public static final int LATEST = 11;

    private MetadataVersion() {}
}
