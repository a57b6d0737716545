package io.lograft.client;

import io.lograft.record.Murmur2;
import java.util.zip.Checksum;

/**
 * The hash by which a producer chooses the partition of a record with a key. Client libraries have different defaults.
 *
 * <pre>{@code
 * admin.restores().copyReplacedRecords(report, KeyHash.CRC32);
 * }</pre>
 */
public enum KeyHash {
    /** The default of the SDK, of Kafka's client for Java, and of KafkaJS. */
    MURMUR2,
    /** The default of librdkafka, and of the clients that are built on it. */
    CRC32,
    /** The default of Sarama. */
    FNV1A;

    private static final int FNV_BASIS = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    int partitionOf(byte[] key, int partitionCount) {
        return switch (this) {
            case MURMUR2 -> Murmur2.partition(key, partitionCount);
            case CRC32 -> (int) (crc32(key) % partitionCount);
            case FNV1A -> Math.abs(fnv1a(key) % partitionCount);
        };
    }

    private static long crc32(byte[] key) {
        Checksum crc = new java.util.zip.CRC32();
        crc.update(key);
        return crc.getValue();
    }

    private static int fnv1a(byte[] key) {
        int hash = FNV_BASIS;
        for (byte next : key) {
            hash = (hash ^ (next & 0xff)) * FNV_PRIME;
        }
        return hash;
    }
}
