package io.lograft.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Derives the producer id of a named producer, and maps its sequence numbers to batch header fields. Such a producer
 * has a name chosen by the application, and avoids duplicates across its own restarts. Pure.
 *
 * <p>The id is the first 62 bits of the name's SHA-256, with bit 62 set. Ids from the metadata quorum count up from 0
 * in blocks, and never reach that range.
 *
 * <p>A sequence has 46 bits: the upper 15 are stored as the producer epoch, and the lower 31 as the base sequence.
 * Unlike ordinary sequences, these never wrap and may have gaps, and no epoch fences another. All records of a batch
 * share one epoch. A batch's base sequence is counted back from its last record as if there were no gaps, so with gaps
 * it is above the first record's sequence.
 */
public final class NamedProducerId {
    /** The maximum length of a name, in characters. */
    public static final int NAME_LENGTH_MAX = 249;

    /** The greatest sequence. */
    public static final long SEQUENCE_MAX = (1L << 46) - 1;

    /**
     * The first sequence of a temporary producer, whose name does not outlive its process. The log stores sequences but
     * no names, so this range is how replicas know that they may expire it once it has stopped retrying.
     */
    public static final long TEMPORARY_FROM = 0x3A5C_8000_0000L;

    private static final int TEMPORARY_COUNT = 1 << 24;
    private static final long MARKER = 1L << 62;
    private static final int EPOCH_SHIFT = 31;
    /** No name begins with this byte, so no name has the id of a user's producer. */
    private static final byte NOT_UTF_8 = (byte) 0xff;

    private NamedProducerId() {}

    /** The id of a name. */
    public static long of(String name) {
        return hashed(name.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the producer id that a broker stores for this user and the id of a name. Each user has separate
     * sequences, so no user can make another's records count as duplicates.
     */
    public static long ofUser(String user, long idOfName) {
        byte[] name = user.getBytes(StandardCharsets.UTF_8);
        return hashed(ByteBuffer.allocate(1 + Long.BYTES + name.length)
                .put(NOT_UTF_8)
                .putLong(idOfName)
                .put(name)
                .array());
    }

    private static long hashed(byte[] bytes) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
            return MARKER | (ByteBuffer.wrap(hash).getLong() >>> 2);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns true if the producer id was derived from a name that the application chose. */
    public static boolean isNamed(long producerId) {
        return producerId >= MARKER;
    }

    /**
     * Returns true for a named producer that may resend after a restart, as its last sequence is outside the temporary
     * range.
     */
    public static boolean isLasting(long producerId, short epoch, int lastSequence) {
        long sequence = sequence(epoch, lastSequence);
        return isNamed(producerId) && (sequence < TEMPORARY_FROM || sequence >= TEMPORARY_FROM + TEMPORARY_COUNT);
    }

    /** The producer epoch that a sequence belongs to. */
    public static short epochOf(long sequence) {
        return (short) (sequence >>> EPOCH_SHIFT);
    }

    /** The part of a sequence that stands in the header as base sequence. */
    public static int baseSequenceOf(long sequence) {
        return (int) (sequence & Integer.MAX_VALUE);
    }

    /** A sequence put together from the header's fields. */
    public static long sequence(short epoch, int baseSequence) {
        return ((long) epoch << EPOCH_SHIFT) | baseSequence;
    }
}
