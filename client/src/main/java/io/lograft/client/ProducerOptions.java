package io.lograft.client;

import io.lograft.client.core.produce.PartitionSenderConfig;
import io.lograft.record.Compression;
import java.time.Duration;
import java.util.Objects;

/**
 * The configuration of a {@link Producer}. The defaults are the safe ones: idempotent, and acknowledged by all in-sync
 * replicas.
 *
 * <pre>{@code
 * ProducerOptions options = ProducerOptions.builder()
 *         .compression(Compression.ZSTD)
 *         .deliveryTimeout(Duration.ofSeconds(30))
 *         .build();
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param acks when a record counts as acknowledged. Default: ALL
 * @param isIdempotent whether retries are deduplicated. If not, only one batch per partition is in flight. It has no
 *     effect with acks NONE, which never retries. Default: true
 * @param compression the codec of the batches. A topic's {@code compression.type} may choose another on disk. Default:
 *     NONE
 * @param compressionLevel like Kafka's {@code compression.gzip.level} and so on: gzip 1 to 9 or -1, lz4 1 to 17, zstd
 *     -131072 to 22. Default: {@link Compression#levelDefault}, which is -1, 9 and 3
 * @param batchBytes the maximum uncompressed size of a batch, unless its first record is larger. Default: 128 KiB.
 *     With compression it is a 64th of {@code bufferBytes}, from 128 up to 512 KiB
 * @param linger how long a batch that is not full waits while others of its partition are in flight. With none in
 *     flight, only {@code lingerMin} applies. Default: 5 ms
 * @param inFlightMax the maximum number of unacknowledged batches per partition, 1 to 5. Default: 5
 * @param bufferBytes the memory for unacknowledged records. Default: 32 MiB
 * @param recordBytesMax the maximum size of a record's key, value and headers. Brokers have their own limit. Default: 8
 *     MiB
 * @param blockTimeout how long {@code send} may block for memory, or for a broker to respond at a topic's first record.
 *     It waits at most 10 s for a topic that does not exist. With zero it fails instead of blocking. Default: 120 s
 * @param deliveryTimeout a record fails after this time without an acknowledgement, or without any broker. Default: 120
 *     s
 * @param partitioner chooses the partition of a record that has none. Default: by the key's hash, or one partition per
 *     batch
 * @param interceptor sees every record before it is sent. Default: changes nothing
 * @param lingerMin how long a batch that is not full waits for more records, like Kafka's {@code linger.ms}, in whole
 *     milliseconds. Fewer batches save brokers CPU time and fsyncs, and compress better. When one batch's wait ends,
 *     the batches of all other partitions are sent with it, unless a longer {@code linger} holds them. {@code flush},
 *     {@code close} and a full buffer end the wait too. It counts towards {@code deliveryTimeout}, and must be shorter.
 *     Default: zero
 */
public record ProducerOptions(
        Acks acks,
        boolean isIdempotent,
        Compression compression,
        int compressionLevel,
        int batchBytes,
        Duration linger,
        int inFlightMax,
        long bufferBytes,
        int recordBytesMax,
        Duration blockTimeout,
        Duration deliveryTimeout,
        Partitioner partitioner,
        Interceptor interceptor,
        Duration lingerMin) {
    private static final int BATCH_BYTES = 128 << 10;
    private static final int BATCH_BYTES_MIN = 1 << 10;
    private static final int BATCH_BYTES_MAX = 8 << 20;

    /** Throws IllegalArgumentException for invalid values. */
    public ProducerOptions {
        Objects.requireNonNull(acks, "acks");
        Objects.requireNonNull(compression, "compression");
        check(compression.hasLevel(compressionLevel), "compressionLevel of " + compression.label(), compressionLevel);
        check(batchBytes >= BATCH_BYTES_MIN && batchBytes <= BATCH_BYTES_MAX, "batchBytes", batchBytes);
        check(!linger.isNegative(), "linger", linger);
        check(inFlightMax >= 1 && inFlightMax <= PartitionSenderConfig.IN_FLIGHT_MAX, "inFlightMax", inFlightMax);
        check(bufferBytes >= batchBytes, "bufferBytes", bufferBytes);
        check(recordBytesMax > 0 && recordBytesMax <= BATCH_BYTES_MAX, "recordBytesMax", recordBytesMax);
        check(!blockTimeout.isNegative(), "blockTimeout", blockTimeout);
        Objects.requireNonNull(partitioner, "partitioner");
        Objects.requireNonNull(interceptor, "interceptor");
        check(!deliveryTimeout.isNegative() && !deliveryTimeout.isZero(), "deliveryTimeout", deliveryTimeout);
        check(!lingerMin.isNegative(), "lingerMin", lingerMin);
        check(
                lingerMin.compareTo(deliveryTimeout) < 0,
                "with a deliveryTimeout of " + deliveryTimeout + ", lingerMin",
                lingerMin);
    }

    /**
     * Chooses the partition of a record that has none. The sending threads call it, possibly concurrently, and it must
     * not block. If it throws, {@code send} rethrows the exception and does not send the record.
     *
     * <pre>{@code
     * Partitioner byRegion = (record, count) -> region(record.key()) % count;
     * }</pre>
     */
    @FunctionalInterface
    public interface Partitioner {
        /**
         * Partitions by the key's murmur2 hash, like Kafka's Java client. Records without a key stick to one partition
         * for up to a batch's size, then move to the next.
         */
        Partitioner STANDARD = (record, partitionCount) -> ProducerRecord.ANY_PARTITION;

        /**
         * Returns a partition from 0 to {@code partitionCount - 1}, or {@link ProducerRecord#ANY_PARTITION} for the
         * standard choice.
         */
        int partition(ProducerRecord record, int partitionCount);
    }

    /**
     * Sees every record before it is sent, and may replace it, for example to add tracing headers. The sending threads
     * call it, possibly concurrently, and it must not block. If it throws, {@code send} rethrows the exception and does
     * not send the record.
     *
     * <pre>{@code
     * Interceptor tracing = record -> record.withHeader("traceparent", currentSpan());
     * }</pre>
     */
    @FunctionalInterface
    public interface Interceptor {
        /** Changes nothing. */
        Interceptor NONE = record -> record;

        /** Returns the record to send. */
        ProducerRecord onSend(ProducerRecord record);
    }

    /** Returns the safe defaults. */
    public static ProducerOptions defaults() {
        return builder().build();
    }

    /** Returns a builder that starts from the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    private static void check(boolean isValid, String name, Object value) {
        if (!isValid) {
            throw new IllegalArgumentException(name + " cannot be " + value);
        }
    }

    /**
     * Builds {@link ProducerOptions}, which documents each option. Not thread-safe.
     *
     * <pre>{@code
     * ProducerOptions options = ProducerOptions.builder().acks(Acks.LEADER).build();
     * }</pre>
     */
    public static final class Builder {
        private Acks acks = Acks.ALL;
        private boolean isIdempotent = true;
        private Compression compression = Compression.NONE;
        private Integer compressionLevel;
        private Integer batchBytes;
        private Duration linger = Duration.ofMillis(5);
        private Duration lingerMin = Duration.ZERO;
        private int inFlightMax = PartitionSenderConfig.IN_FLIGHT_MAX;
        private long bufferBytes = 32L << 20;
        private int recordBytesMax = 8 << 20;
        private Duration blockTimeout = Duration.ofMinutes(2);
        private Duration deliveryTimeout = Duration.ofMinutes(2);
        private Partitioner partitioner = Partitioner.STANDARD;
        private Interceptor interceptor = Interceptor.NONE;

        private Builder() {}

        public Builder acks(Acks value) {
            acks = value;
            return this;
        }

        public Builder idempotent(boolean value) {
            isIdempotent = value;
            return this;
        }

        public Builder compression(Compression value) {
            compression = value;
            return this;
        }

        public Builder compressionLevel(int value) {
            compressionLevel = value;
            return this;
        }

        public Builder batchBytes(int value) {
            batchBytes = value;
            return this;
        }

        public Builder linger(Duration value) {
            linger = value;
            return this;
        }

        public Builder lingerMin(Duration value) {
            lingerMin = value;
            return this;
        }

        public Builder inFlightMax(int value) {
            inFlightMax = value;
            return this;
        }

        public Builder bufferBytes(long value) {
            bufferBytes = value;
            return this;
        }

        public Builder recordBytesMax(int value) {
            recordBytesMax = value;
            return this;
        }

        public Builder blockTimeout(Duration value) {
            blockTimeout = value;
            return this;
        }

        public Builder deliveryTimeout(Duration value) {
            deliveryTimeout = value;
            return this;
        }

        public Builder partitioner(Partitioner value) {
            partitioner = value;
            return this;
        }

        public Builder interceptor(Interceptor value) {
            interceptor = value;
            return this;
        }

        /** Text compresses to about a quarter, and each batch costs the brokers a round of fsyncs. */
        private int defaultBatchBytes() {
            int largest = compression == Compression.NONE ? BATCH_BYTES : 4 * BATCH_BYTES;
            return Math.clamp(bufferBytes / 64, BATCH_BYTES, largest);
        }

        public ProducerOptions build() {
            return new ProducerOptions(
                    acks,
                    isIdempotent,
                    compression,
                    compressionLevel == null ? compression.levelDefault() : compressionLevel,
                    batchBytes == null ? defaultBatchBytes() : batchBytes,
                    linger,
                    inFlightMax,
                    bufferBytes,
                    recordBytesMax,
                    blockTimeout,
                    deliveryTimeout,
                    partitioner,
                    interceptor,
                    lingerMin);
        }
    }
}
