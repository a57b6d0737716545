package io.lograft.metadata.command;

/**
 * The range of metadata versions that this build supports, like Kafka's {@code metadata.version}. A cluster's version
 * decides which {@link Feature}s it may use. It can be raised once all voters and all live brokers support the new one.
 */
public final class MetadataVersion {
    /** Every cluster's log begins with this version. */
    public static final int FIRST = 1;

    /** The lowest version at which brokers serve. A cluster below it is raised first. */
    public static final int OLDEST_SERVED = 10;

    /** The highest version that this build supports. */
    public static final int LATEST = 11;

    private MetadataVersion() {}

    /** Explains why this build cannot join a running cluster below {@link #OLDEST_SERVED}, and how to upgrade that. */
    public static String describeTooOld(int version) {
        return "the cluster runs at metadata version " + version + ", and this version of Lograft joins only at "
                + OLDEST_SERVED + " or later. Either stop all brokers, and then start them with this version."
                + " Or, without downtime, first upgrade each broker to 0.8.0, and run \"lograft metadata upgrade\"";
    }
}
