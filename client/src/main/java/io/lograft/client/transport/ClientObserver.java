package io.lograft.client.transport;

import io.lograft.model.ErrorCode;

/**
 * Observes the producers and consumers of a session: once for a batch or a poll, and for a single record only if it
 * fails. Called on the client loop and on the application's threads, so it must not block. The group of a consumer
 * without one is "".
 */
public interface ClientObserver {
    /** The latency counts from the moment that the batch got its first record. */
    void batchAcknowledged(String topic, int recordCount, int sizeBytes, long latencyMs);

    /** A broker refused a batch, which may still be sent again. */
    void batchRefused(ErrorCode code);

    void recordFailed(ErrorCode code);

    void polled(String group, int recordCount, long sizeBytes, long durationNs);

    void pollFailed(String group, ErrorCode code);

    void committed(String group, long latencyNs);

    void commitFailed(String group, ErrorCode code);

    void rebalanced(String group, RebalanceKind change);

    /** The effect of a rebalance on partitions of a member. */
    enum RebalanceKind {
        ASSIGNED,
        REVOKED,
        LOST
    }
}
