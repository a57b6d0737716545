package io.lograft.metadata.ratis;

import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.MetadataRecord;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/**
 * A digest of the image that a voter has after one entry of the Raft log. Voters that have applied the same entries have
 * the same digest. Computing it takes time in proportion to the image, however long the cluster has run.
 */
public record ImageDigest(long term, long index, long hash) {
    /** How another voter's image relates to this voter's. */
    public enum Comparison {
        SAME,
        DIFFERENT,
        /** This voter has no digest for that entry. */
        UNKNOWN
    }

    /** Returns a hash of these records, whatever their order. */
    public static long hashOf(List<MetadataRecord> records) {
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            long sum = 0;
            for (MetadataRecord record : records) {
                sum += ByteBuffer.wrap(sha.digest(MetadataRecordCodec.toBytes(record)))
                        .getLong();
            }
            return sum;
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }
}
