package io.lograft.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Producer ids and sequences of producers that go by a name which an application chose. Pure.
 *
 * <p>The id is the first 62 bits of the name's SHA-256 with bit 62 set. The ids that the metadata quorum hands out
 * count up from 0 in blocks, so they never get there. A sequence of 46 bits lies in the batch header as producer epoch
 * (the upper 15 bits) and base sequence (the lower 31). Unlike those of other producers such sequences only rise, gaps
 * are allowed, and no epoch fences another one. The records of a batch are of one epoch; its base sequence is the last
 * record's less the number of those before, so it is above the first record's where the batch leaves sequences out.
 */
public final class NamedProducerId {
    /** Characters of a name, at most. */
    public static final int NAME_LENGTH_MAX = 249;

    /** The greatest sequence. */
    public static final long SEQUENCE_MAX = (1L << 46) - 1;

    /**
     * A producer whose name ends with its process counts from here. The log keeps sequences but no names, so only the
     * sequence can tell every replica that such a producer need not be kept once it has stopped retrying.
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
     * The id under which a broker stores what a user sends with the id of a name. Each user has separate sequences, so
     * no user can make another's records count as duplicates.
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

    /** True for the id of a named producer. */
    public static boolean isNamed(long producerId) {
        return producerId >= MARKER;
    }

    /** True for a named producer that may resend after a restart, which its last sequence tells. */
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
