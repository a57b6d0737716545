package io.lograft.broker.group;

/**
 * Limits and times of groups.
 *
 * @param sessionMsMin a shorter session timeout is refused
 * @param sessionMsMax a longer one is refused
 * @param sessionMsDefault of members of the native API that name none
 * @param rebalanceMsDefault of members that name none
 * @param initialDelayMs how long the first rebalance of an empty classic group waits for further members
 * @param membersMax of a group
 * @param offsetMetadataBytesMax of the text that comes with an offset
 * @param offsetsRetentionMs offsets that no member reads are removed after this time
 * @param generationBytesMax of the subscriptions and assignments of a classic group, which are one record
 * @param consumerSessionMs of Kafka's clients that use the consumer protocol, which cannot name one
 * @param consumerHeartbeatMs how often these clients send a heartbeat
 * @param migration in which directions a group with members may change its protocol
 */
public record GroupSettings(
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
        MigrationPolicy migration) {
    private static final int GENERATION_BYTES_LEAST = 1 << 20;
    private static final int GENERATION_BYTES_MOST = 8 << 20;
    private static final int CONSUMER_SESSION_MS = 45_000;
    private static final int CONSUMER_HEARTBEAT_MS = 3_000;

    /** As of a broker without configuration. */
    public static final GroupSettings DEFAULT =
            new GroupSettings(1_000, 1_800_000, 10_000, 60_000, 50, 1_000, 4_096, 7L * 24 * 3_600_000);

    public GroupSettings {
        generationBytesMax = Math.clamp(generationBytesMax, GENERATION_BYTES_LEAST, GENERATION_BYTES_MOST);
        consumerSessionMs = Math.clamp(consumerSessionMs, sessionMsMin, sessionMsMax);
    }

    /** With the defaults for the other settings. */
    public GroupSettings(
            int sessionMsMin,
            int sessionMsMax,
            int sessionMsDefault,
            int rebalanceMsDefault,
            int initialDelayMs,
            int membersMax,
            int offsetMetadataBytesMax,
            long offsetsRetentionMs) {
        this(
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
                MigrationPolicy.BIDIRECTIONAL);
    }
}
