package io.lograft.broker.group;

/**
 * The group coordinator's limits and timeouts.
 *
 * @param sessionMsMin the shortest session timeout allowed
 * @param sessionMsMax the longest session timeout allowed
 * @param sessionMsDefault the session timeout of members that use the gRPC API and specify none
 * @param rebalanceMsDefault the rebalance timeout of members that specify none
 * @param initialDelayMs how long the first rebalance of an empty classic group waits for further members
 * @param membersMax the maximum number of members in a group
 * @param offsetMetadataBytesMax the maximum size of the metadata string of a committed offset
 * @param offsetsRetentionMs how long committed offsets are kept for topics that no member reads
 * @param generationBytesMax the maximum size of a classic group's subscriptions and assignments, which are stored in
 *     one record
 * @param consumerSessionMs the session timeout of Kafka clients that use the consumer protocol (KIP-848), in which a
 *     client cannot choose it
 * @param consumerHeartbeatMs the heartbeat interval of Kafka clients that use the consumer protocol
 * @param migration in which directions a non-empty group may switch between the classic and the consumer protocol
 */
public record GroupCoordinatorSettings(
        int sessionMsMin,
        int sessionMsMax,
        int sessionMsDefault,
        int rebalanceMsDefault,
        int initialDelayMs,
        int membersMax,
        int offsetMetadataBytesMax,
        long offsetsRetentionMs,
        int generationBytesMax,
        int consumerSessionMs,
        int consumerHeartbeatMs,
        GroupMigrationPolicy migration) {
    private static final int GENERATION_BYTES_LEAST = 1 << 20;
    private static final int GENERATION_BYTES_MOST = 8 << 20;
    private static final int CONSUMER_SESSION_MS = 45_000;
    private static final int CONSUMER_HEARTBEAT_MS = 3_000;

    /** The settings of an unconfigured broker. */
    public static final GroupCoordinatorSettings DEFAULT = GroupCoordinatorSettings.withDefaults(
            1_000, 1_800_000, 10_000, 60_000, 50, 1_000, 4_096, 7L * 24 * 3_600_000);

    public GroupCoordinatorSettings {
        generationBytesMax = Math.clamp(generationBytesMax, GENERATION_BYTES_LEAST, GENERATION_BYTES_MOST);
        consumerSessionMs = Math.clamp(consumerSessionMs, sessionMsMin, sessionMsMax);
    }

    /** Uses the defaults for the other settings. */
    public static GroupCoordinatorSettings withDefaults(
            int sessionMsMin,
            int sessionMsMax,
            int sessionMsDefault,
            int rebalanceMsDefault,
            int initialDelayMs,
            int membersMax,
            int offsetMetadataBytesMax,
            long offsetsRetentionMs) {
        return new GroupCoordinatorSettings(
                sessionMsMin,
                sessionMsMax,
                sessionMsDefault,
                rebalanceMsDefault,
                initialDelayMs,
                membersMax,
                offsetMetadataBytesMax,
                offsetsRetentionMs,
                GENERATION_BYTES_LEAST,
                CONSUMER_SESSION_MS,
                CONSUMER_HEARTBEAT_MS,
                GroupMigrationPolicy.BIDIRECTIONAL);
    }
}
