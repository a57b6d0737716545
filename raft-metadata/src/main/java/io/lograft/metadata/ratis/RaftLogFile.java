package io.lograft.metadata.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * The content of one file of a voter's Raft log, read without the Raft library (Ratis), which stops at the first damage.
 * After its header, the file has entries and then zeros. An entry is a length, a {@code LogEntryProto} and a CRC-32C.
 *
 * @param firstIndex by the file's name
 * @param lastIndex by the file's name; for the open file, the index before its first
 * @param reachedIndex the highest index that the log has reached, going by the file's name and content. An unfinished
 *     write does not count
 * @param entries the intact ones, also those after a damaged one
 * @param wholeBytes the size of the part before the first damage, without the zeros
 */
record RaftLogFile(
        Path path,
        long firstIndex,
        long lastIndex,
        long reachedIndex,
        List<Entry> entries,
        Condition condition,
        int wholeBytes) {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = Integer.BYTES;
    /** Above the size of any entry; a greater length is damage. */
    private static final int ENTRY_BYTES_MAX = 64 << 20;

    private static final int SECTOR_BYTES = 512;

    enum Condition {
        WHOLE,
        /**
         * The open file ends with an unfinished write, of which a power cut has left any sectors. No entry from the first
         * missing sector on was acknowledged, because an fsync would have stored that sector too.
         */
        TORN,
        DAMAGED
    }

    /** An intact entry, with its bytes as they stand in a file. */
    record Entry(LogEntryProto proto, ByteString stored) {
        long term() {
            return proto.getTerm();
        }

        long index() {
            return proto.getIndex();
        }
    }

    /** Lists the files of the log in a folder, oldest first. */
    static List<Path> listIn(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(path -> RaftLogAndStoreReader.isRaftLog(path.toString()))
                    .sorted(Comparator.comparingLong(path -> RaftLogAndStoreReader.firstIndex(path.toString())))
                    .toList();
        }
    }

    static RaftLogFile read(Path path) throws IOException {
        byte[] bytes = Files.readAllBytes(path);
        boolean isOpen = RaftLogAndStoreReader.isOpen(path.toString());
        String name = path.getFileName().toString();
        long firstIndex = RaftLogAndStoreReader.firstIndex(name);
        long lastIndex =
                isOpen || !name.contains("-") ? firstIndex - 1 : Long.parseLong(name.substring(name.indexOf('-') + 1));
        boolean hasHeader =
                bytes.length >= HEADER.length && Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length);
        List<Entry> entries = new ArrayList<>();
        int wholeBytes = hasHeader ? HEADER.length : 0;
        int wholeCount = 0;
        int gapEnd = bytes.length;
        for (int at = HEADER.length; at < bytes.length; ) {
            long leastIndex = entries.isEmpty() ? firstIndex : entries.getLast().index() + 1;
            Optional<Entry> entry = entryAt(bytes, at).filter(found -> found.index() >= leastIndex);
            int next = at + entry.map(found -> found.stored().size()).orElse(1);
            if (entry.isPresent() && at == wholeBytes && entry.get().index() == leastIndex) {
                wholeBytes = next;
                wholeCount++;
            } else if (entry.isPresent()) {
                gapEnd = Math.min(gapEnd, at);
            }
            entry.ifPresent(entries::add);
            at = next;
        }
        long lastWhole = firstIndex + wholeCount - 1;
        long lastSeen = entries.isEmpty() ? lastWhole : entries.getLast().index();
        boolean hasChangedEntry = isWrittenInFull(bytes, wholeBytes);
        boolean isOneWrite = lastSeen == lastWhole
                || (lastSeen - lastWhole <= RatisPropertiesFactory.UNFLUSHED_ENTRIES_MAX
                        && lacksSector(bytes, wholeBytes, gapEnd - gapEnd % SECTOR_BYTES));
        Condition condition;
        if (hasHeader && isZero(bytes, wholeBytes, bytes.length)) {
            condition = isOpen || lastWhole == lastIndex ? Condition.WHOLE : Condition.DAMAGED;
        } else {
            condition = hasHeader && isOpen && !hasChangedEntry && isOneWrite ? Condition.TORN : Condition.DAMAGED;
        }
        long reachedIndex = condition == Condition.DAMAGED
                ? Math.max(lastIndex, Math.max(lastSeen, lastWhole + (hasChangedEntry ? 1 : 0)))
                : lastWhole;
        return new RaftLogFile(path, firstIndex, lastIndex, reachedIndex, List.copyOf(entries), condition, wholeBytes);
    }

    /** An entry overwrites zeros, so a torn one ends with a zero, or has only zeros in one of its sectors. */
    private static boolean isWrittenInFull(byte[] bytes, int start) {
        return frameAt(bytes, start)
                .filter(frame -> bytes[frame.end() - 1] != 0)
                .filter(frame -> !lacksSector(bytes, start, frame.end()))
                .isPresent();
    }

    /** Returns true if this part of the file has only zeros in one of the sectors that it touches. */
    private static boolean lacksSector(byte[] bytes, int start, int end) {
        return start < end
                && IntStream.rangeClosed(start / SECTOR_BYTES, (end - 1) / SECTOR_BYTES)
                        .anyMatch(sector -> isZero(
                                bytes,
                                Math.max(start, sector * SECTOR_BYTES),
                                Math.min(end, (sector + 1) * SECTOR_BYTES)));
    }

    private static boolean isZero(byte[] bytes, int start, int end) {
        return IntStream.range(start, end).allMatch(at -> bytes[at] == 0);
    }

    /** Where an entry's data and its checksum are, going by its length. */
    private record Frame(int dataStart, int dataEnd) {
        int end() {
            return dataEnd + CHECKSUM_BYTES;
        }
    }

    private static Optional<Frame> frameAt(byte[] bytes, int start) {
        ByteBuffer length = ByteBuffer.wrap(bytes, start, bytes.length - start);
        long dataBytes = 0;
        for (int shift = 0; ; shift += 7) {
            if (!length.hasRemaining() || shift > 28) {
                return Optional.empty();
            }
            byte next = length.get();
            dataBytes |= (next & 0x7FL) << shift;
            if (next >= 0) {
                break;
            }
        }
        int dataStart = length.position();
        // An entry begins with the tag of its term. That spares nearly all checksums in the search after a damage.
        if (dataBytes == 0
                || dataBytes > ENTRY_BYTES_MAX
                || dataBytes + CHECKSUM_BYTES > length.remaining()
                || bytes[dataStart] != LogEntryProto.TERM_FIELD_NUMBER << 3) {
            return Optional.empty();
        }
        return Optional.of(new Frame(dataStart, dataStart + (int) dataBytes));
    }

    private static Optional<Entry> entryAt(byte[] bytes, int start) {
        return frameAt(bytes, start).flatMap(frame -> entryIn(bytes, start, frame));
    }

    private static Optional<Entry> entryIn(byte[] bytes, int start, Frame frame) {
        int dataStart = frame.dataStart();
        int dataEnd = frame.dataEnd();
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, start, dataEnd - start);
        if ((int) checksum.getValue() != ByteBuffer.wrap(bytes).getInt(dataEnd)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Entry(
                    LogEntryProto.parseFrom(ByteBuffer.wrap(bytes, dataStart, dataEnd - dataStart)),
                    UnsafeByteOperations.unsafeWrap(bytes, start, frame.end() - start)));
        } catch (InvalidProtocolBufferException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the content of a file with these entries. */
    static byte[] contentOf(List<Entry> entries) {
        ByteString stored =
                ByteString.copyFrom(entries.stream().map(Entry::stored).toList());
        return ByteString.copyFrom(HEADER).concat(stored).toByteArray();
    }

    /** Returns the name of the open file that begins at this index. */
    static String openName(long firstIndex) {
        return RaftLogAndStoreReader.OPEN_PREFIX + firstIndex;
    }

    /** Returns {@link #reachedIndex} for a voter that has applied this entry. An unfinished write cannot have had it. */
    long reachedIndexAfterApplying(long appliedIndex) {
        return reachedIndex < appliedIndex && !entries.isEmpty()
                ? Math.max(reachedIndex, entries.getLast().index())
                : reachedIndex;
    }

    boolean isOpen() {
        return RaftLogAndStoreReader.isOpen(path.toString());
    }
}
