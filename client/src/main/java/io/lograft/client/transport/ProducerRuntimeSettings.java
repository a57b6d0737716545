package io.lograft.client.transport;

import io.lograft.client.core.produce.PartitionSenderConfig;
import io.lograft.proto.v1.Acks;
import io.lograft.record.Compression;

/**
 * The internal configuration of a {@link ProducerRuntime}, derived from {@code ProducerOptions}.
 *
 * @param batchBytes the maximum uncompressed size of a batch, unless its first record is larger
 * @param bufferBytes memory for records that wait to be acknowledged
 * @param blockMs how long adding a record may wait for memory or metadata
 * @param requestTimeoutMs how long a leader may wait for its followers before it answers
 * @param name the name by which the producer avoids duplicates across its own restarts; empty for none
 * @param transactionalId empty for a producer without transactions
 */
public record ProducerRuntimeSettings(
        PartitionSenderConfig sender,
        Acks acks,
        Compression compression,
        int compressionLevel,
        int batchBytes,
        long bufferBytes,
        long blockMs,
        int requestTimeoutMs,
        String name,
        String transactionalId) {}
