package io.lograft.broker.log.state;

import java.nio.ByteBuffer;

/**
 * Decides when the active segment's file has zeros behind its batches. The next batches then overwrite bytes that are on
 * the disk already, so their fsync has no new size and no new blocks to record. That saves a wait for the disk in each
 * round of fsyncs.
 *
 * <p>It costs a second write of each byte, so it is done only while the rounds are small. And Kafka's tools take zeros for
 * damage, so it is done only while the writes go on. Owned by: partition loop.
 */
public final class ZerosAhead {
    /** The most zeros that follow the last batch of a file. */
    public static final int BYTES_MAX = 128 << 10;

    /** Zeros begin after so many rounds, and are meant for as many. The usual round is an average over about as many. */
    public static final int ROUNDS = 32;

    /** They begin only when so many ticks in a row have seen a round. */
    public static final int BUSY_TICKS = 4;

    private static final int USUAL_ROUND_BYTES_MAX = 16 << 10;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(BYTES_MAX).asReadOnlyBuffer();

    private int rounds;
    private int busyTicks;
    private boolean hasRoundSinceTick;
    private int roundEndBytes;
    private int recentRoundsBytes;
    /** The file reaches at most to here, or to the end of its batches. */
    private int endBytes;

    /** True if the remaining bytes could be such zeros. */
    public static boolean matches(ByteBuffer bytes) {
        return bytes.remaining() <= BYTES_MAX && bytes.equals(ZEROS.slice(0, bytes.remaining()));
    }

    /** A round of fsyncs begins, while the segment's batches have this size. */
    public void roundBegins(int sizeBytes) {
        // The first round after a start seems to have the whole segment, and has to be forgotten soon.
        recentRoundsBytes += Math.clamp(sizeBytes - roundEndBytes, 0, BYTES_MAX) - recentRoundsBytes / ROUNDS;
        roundEndBytes = sizeBytes;
        rounds = Math.min(ROUNDS, rounds + 1);
        hasRoundSinceTick = true;
    }

    /** About a second has passed. True if it had no round, so that the zeros are to be cut off. */
    public boolean tickIsQuiet() {
        boolean isQuiet = !hasRoundSinceTick;
        hasRoundSinceTick = false;
        busyTicks = isQuiet ? 0 : Math.min(BUSY_TICKS, busyTicks + 1);
        rounds = isQuiet ? 0 : rounds;
        return isQuiet;
    }

    /** The zeros to write behind batches that now end here, which are mostly none. They count as written. */
    public ByteBuffer take(int sizeBytes, int segmentBytesMax) {
        boolean isWorthIt =
                rounds == ROUNDS && busyTicks == BUSY_TICKS && recentRoundsBytes / ROUNDS <= USUAL_ROUND_BYTES_MAX;
        int count = isWorthIt && !mayFollow(sizeBytes)
                ? Math.clamp(segmentBytesMax - sizeBytes, 0, Math.min(BYTES_MAX, recentRoundsBytes))
                : 0;
        if (count > 0) {
            endBytes = sizeBytes + count;
        }
        return ZEROS.slice(0, count);
    }

    /** True if zeros may follow batches of this size. */
    public boolean mayFollow(int sizeBytes) {
        return endBytes > sizeBytes;
    }

    /** The file was found with this size, or was cut to it. */
    public void fileEndsAt(int fileBytes) {
        endBytes = fileBytes;
    }
}
