package io.lograft.broker.replica;

/**
 * The timeouts and limits of replication.
 *
 * @param lagTimeMaxMs a follower that has not reached the leader's log end for this long leaves the ISR
 *     ({@code replica.lag.time.max.ms})
 * @param streamlessTimeMaxMs a follower without a replication stream to the leader leaves the ISR after this time
 * @param windowBytes the most unacknowledged bytes in flight to a follower
 * @param appendBytesMax the maximum size of one {@link ReplicaEffect.AppendTo}
 * @param pendingRequestsMax how many acks=all requests may wait for the high watermark; more are refused with BUSY
 * @param proposalRetryMs how long an ISR proposal is pending before it is recomputed; an unchanged one is repeated with
 *     this backoff, doubled up to {@code lagTimeMaxMs}
 * @param followRetryMs the backoff after the leader has refused a follower's request to start replicating, doubled up
 *     to {@code lagTimeMaxMs}. It is short, because a follower often learns of a new epoch just before its leader, and
 *     writes wait meanwhile.
 * @param readsFromFollowers followers serve the consumers of their rack ({@code replica.selector=rack})
 */
public record ReplicaSettings(
        long lagTimeMaxMs,
        long streamlessTimeMaxMs,
        int windowBytes,
        int appendBytesMax,
        int pendingRequestsMax,
        long proposalRetryMs,
        long followRetryMs,
        boolean readsFromFollowers) {

    public static final ReplicaSettings DEFAULT =
            new ReplicaSettings(5_000, 1_000, 8 << 20, 1 << 20, 10_000, 500, 5, false);

    public ReplicaSettings {
        requirePositive("lagTimeMaxMs", lagTimeMaxMs);
        requirePositive("streamlessTimeMaxMs", streamlessTimeMaxMs);
        requirePositive("windowBytes", windowBytes);
        requirePositive("appendBytesMax", appendBytesMax);
        requirePositive("pendingRequestsMax", pendingRequestsMax);
        requirePositive("proposalRetryMs", proposalRetryMs);
        requirePositive("followRetryMs", followRetryMs);
    }

    public ReplicaSettings withReadsFromFollowers() {
        return new ReplicaSettings(
                lagTimeMaxMs,
                streamlessTimeMaxMs,
                windowBytes,
                appendBytesMax,
                pendingRequestsMax,
                proposalRetryMs,
                followRetryMs,
                true);
    }

    private static void requirePositive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " is " + value + ", must be positive");
        }
    }
}
