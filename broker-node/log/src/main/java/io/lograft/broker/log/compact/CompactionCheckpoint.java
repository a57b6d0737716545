package io.lograft.broker.log.compact;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The durable progress of a replica's log compaction.
 *
 * @param cleanedTo the offset below which the log is compacted; if this value is lost, the next compaction starts at
 *     the beginning
 * @param tombstonesGoneBelow the offset below which tombstones may have been removed. A follower whose log ends below
 *     it must copy the whole log again, or it could keep values whose tombstones it will never see
 */
public record CompactionCheckpoint(long cleanedTo, long tombstonesGoneBelow) {
    public static final CompactionCheckpoint NOTHING = new CompactionCheckpoint(0, 0);

    private static final String CRC_KEY = "crc: ";

    /** Parses a file's content, or returns empty if it is damaged. */
    public static Optional<CompactionCheckpoint> decode(byte[] content) {
        String[] lines = new String(content, StandardCharsets.ISO_8859_1).split("\n", -1);
        if (lines.length != 5) {
            return Optional.empty();
        }
        try {
            CompactionCheckpoint found = new CompactionCheckpoint(number(lines[1]), number(lines[2]));
            boolean isWhole = Arrays.equals(found.encode(), content);
            return isWhole ? Optional.of(found) : Optional.empty();
        } catch (NumberFormatException damaged) {
            return Optional.empty();
        }
    }

    private static long number(String line) {
        return Long.parseLong(line.substring(line.indexOf(' ') + 1));
    }

    public byte[] encode() {
        String text = "version: 0\ncleaned_to: " + cleanedTo + "\ntombstones_gone_below: " + tombstonesGoneBelow + "\n";
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return (text + CRC_KEY + String.format(Locale.ROOT, "%08x\n", crc.getValue()))
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns a copy that is compacted up to this offset. */
    public CompactionCheckpoint cleanedTo(long offset) {
        return new CompactionCheckpoint(offset, tombstonesGoneBelow);
    }

    public CompactionCheckpoint withTombstonesGoneBelow(long offset) {
        return new CompactionCheckpoint(cleanedTo, Math.max(tombstonesGoneBelow, offset));
    }

    /** Returns the checkpoint for the log after a truncation to this end. */
    public CompactionCheckpoint truncatedTo(long end) {
        return new CompactionCheckpoint(Math.min(cleanedTo, end), tombstonesGoneBelow);
    }
}
