package io.lograft.client.core.produce;

/**
 * The configuration of a {@link PartitionSender}, which sends a producer's batches to one partition.
 *
 * @param inFlightMax the maximum number of unacknowledged batches; the brokers recognise retries of the last five
 * @param lingerMs how long a batch may wait for more records while other batches are in flight
 * @param deliveryTimeoutMs how long after its first record an undelivered batch fails
 * @param suspectAfterMs after this time without a response the leader counts as hung, and metadata is requested from
 *     another broker
 * @param isIdempotent true if retries must leave no duplicates. Without idempotence only one batch is in flight, so
 *     that retries keep the order
 * @param expectsAcks false for acks=none, where a batch counts as done once it is sent
 * @param namedId the producer id if the application has named the producer, to avoid duplicates across restarts;
 *     otherwise {@link #NO_NAME}
 * @param lingerMinMs how long a batch waits for more records when no batch is in flight. The wait ends early if other
 *     partitions' batches are sent
 */
public record PartitionSenderConfig(
        int inFlightMax,
        long lingerMs,
        long deliveryTimeoutMs,
        long suspectAfterMs,
        boolean isIdempotent,
        boolean expectsAcks,
        long namedId,
        long lingerMinMs) {
    /** Brokers keep this many batches per producer and partition to detect duplicates. */
    public static final int IN_FLIGHT_MAX = 5;

    /** The id of a producer without a name. */
    public static final long NO_NAME = -1;

    public PartitionSenderConfig {
        if (inFlightMax < 1 || inFlightMax > IN_FLIGHT_MAX) {
            throw new IllegalArgumentException(
                    "batches in flight must be 1 to " + IN_FLIGHT_MAX + ", not " + inFlightMax);
        }
        if (lingerMs < 0 || lingerMinMs < 0 || deliveryTimeoutMs <= 0 || suspectAfterMs <= 0) {
            throw new IllegalArgumentException("times of a sender must be positive");
        }
        if (namedId != NO_NAME && (isIdempotent || !expectsAcks)) {
            throw new IllegalArgumentException("a named producer sets its own sequences and needs acknowledgements");
        }
    }

    public boolean isNamed() {
        return namedId != NO_NAME;
    }
}
