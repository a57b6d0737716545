package io.lograft.broker.schema.registry;

import java.util.List;

/**
 * The outcome of a schema registry write: the records to append, and the response. Both are computed from a snapshot of
 * the registry, and are valid only if nothing else was appended to the registry's log since that snapshot.
 */
public record SchemaRegistryWriteResult<T>(List<SchemaRegistryRecord> records, T response) {
    /** Every broker keeps the whole registry in memory. */
    public static final long SIZE_BYTES_MAX = 64 << 20;

    static <T> SchemaRegistryWriteResult<T> unchanged(T response) {
        return new SchemaRegistryWriteResult<>(List.of(), response);
    }

    /** Throws if the records make the registry grow past its limit. */
    static <T> SchemaRegistryWriteResult<T> adding(
            SchemaRegistryImage image, List<SchemaRegistryRecord> records, T response) {
        long sizeBytes = image.apply(records).sizeBytes();
        if (sizeBytes > Math.max(SIZE_BYTES_MAX, image.sizeBytes())) {
            throw SchemaRegistryErrorCode.TOO_LARGE.because(
                    "the registry would have " + sizeBytes + " bytes, and the limit is " + SIZE_BYTES_MAX
                            + "; delete subjects that you no longer need permanently");
        }
        return new SchemaRegistryWriteResult<>(List.copyOf(records), response);
    }
}
