package io.lograft.client.transport;

import io.lograft.model.ErrorCode;

/**
 * Receives metric events from an SDK connection's producers and consumers: once for each batch or poll, and for a
 * single record only if it fails. Called on the client loop and on application threads, so it must not block. A
 * consumer without a group has the group "".
 */
public interface ClientMetricsObserver {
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
