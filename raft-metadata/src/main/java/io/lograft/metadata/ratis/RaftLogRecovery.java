package io.lograft.metadata.ratis;

import io.lograft.model.BrokerId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a voter's Raft log files at startup, and truncates a last entry that a power loss has torn. Ratis overwrites
 * preallocated zeros, and a disk may persist only some pages of an entry. Such an entry was never acknowledged, so it
 * is safe to drop.
 *
 * <p>Damage that is followed by a valid entry is reported instead. That entry may have been acknowledged, and only the
 * other voters still have it.
 *
 * <p>Stateless. Used by the thread that starts the voter.
 */
final class RaftLogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLogRecovery.class);
    private static final int HEADER_BYTES = 8;
    private static final int CHECKSUM_BYTES = Integer.BYTES;
    /** Above the size of any entry; a greater length is damage. */
    private static final int ENTRY_BYTES_MAX = 64 << 20;

    private RaftLogRecovery() {}

    /** Cuts off an entry that was being written when the power went. */
    static void cutTornEntry(Path raftDir) throws IOException {
        for (Path file : files(raftDir)) {
            if (RaftLogAndStoreReader.isOpen(file.toString()) && damageOf(file).isPresent()) {
                cutTornEntryOf(file);
            }
        }
    }

    private static void cutTornEntryOf(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int end = HEADER_BYTES;
        long lastIndex = RaftLogAndStoreReader.firstIndex(file.toString()) - 1;
        for (Entry entry = entryAt(bytes, end); entry != null; entry = entryAt(bytes, end)) {
            end = entry.end();
            lastIndex = entry.index();
        }
        if (bytes.length <= HEADER_BYTES || isFollowed(bytes, end, lastIndex)) {
            return; // The start finds this damage, and says what to do.
        }
        LOG.warn("{}: the entry after index {} was only partly written, and is truncated", file, lastIndex);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(end);
            channel.force(true);
        }
    }

    private record Entry(long index, int end) {}

    /** The entry that begins there, null where there is no whole one. */
    private static Entry entryAt(byte[] bytes, int start) {
        ByteBuffer length = ByteBuffer.wrap(bytes, start, bytes.length - start);
        long dataBytes = 0;
        for (int shift = 0; ; shift += 7) {
            if (!length.hasRemaining() || shift > 28) {
                return null;
            }
            byte next = length.get();
            dataBytes |= (next & 0x7FL) << shift;
            if (next >= 0) {
                break;
            }
        }
        int dataStart = length.position();
        if (dataBytes == 0 || dataBytes > ENTRY_BYTES_MAX || dataBytes + CHECKSUM_BYTES > length.remaining()) {
            return null;
        }
        int dataEnd = dataStart + (int) dataBytes;
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, start, dataEnd - start);
        if ((int) checksum.getValue() != ByteBuffer.wrap(bytes).getInt(dataEnd)) {
            return null;
        }
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(ByteBuffer.wrap(bytes, dataStart, dataEnd - dataStart));
            return new Entry(entry.getIndex(), dataEnd + CHECKSUM_BYTES);
        } catch (InvalidProtocolBufferException malformed) {
            return null;
        }
    }

    /**
     * Returns whether an intact entry with an index above {@code lastIndex} begins anywhere after the damaged entry.
     */
    private static boolean isFollowed(byte[] bytes, int damagedAt, long lastIndex) {
        for (int start = damagedAt + 1; start < bytes.length; start++) {
            if (mayBegin(bytes, start)) {
                Entry entry = entryAt(bytes, start);
                if (entry != null && entry.index() > lastIndex) {
                    return true;
                }
            }
        }
        return false;
    }

    /** An entry's length is followed by the tag of its term: that spares nearly all checksums. */
    private static boolean mayBegin(byte[] bytes, int start) {
        int at = start;
        while (at < bytes.length && bytes[at] < 0 && at - start < 4) {
            at++;
        }
        return bytes[start] != 0 && at + 1 < bytes.length && bytes[at + 1] == LogEntryProto.TERM_FIELD_NUMBER << 3;
    }

    /** The damage of the log, with advice; empty where all its files can be read. */
    static Optional<IOException> damage(Path metadataDir, Path raftDir, BrokerId broker) throws IOException {
        for (Path file : files(raftDir)) {
            Optional<IOException> damage = damageOf(file);
            if (damage.isPresent()) {
                return Optional.of(new IOException(
                        "the metadata log of voter " + broker + " is damaged in the middle of " + file + " ("
                                + damage.get().getMessage() + "). "
                                + QuorumFormation.restartAdvice(broker, metadataDir),
                        damage.get()));
            }
        }
        return Optional.empty();
    }

    private static Optional<IOException> damageOf(Path file) {
        try {
            RaftLogAndStoreReader.readRaftLog(file.toString(), entry -> {});
            return Optional.empty();
        } catch (IOException damage) {
            return Optional.of(damage);
        }
    }

    static List<Path> files(Path raftDir) throws IOException {
        if (!Files.isDirectory(raftDir)) {
            return List.of();
        }
        try (Stream<Path> found = Files.find(raftDir, 3, (path, attributes) -> attributes.isRegularFile())) {
            return found.filter(path ->
                            path.getParent().endsWith("current") && RaftLogAndStoreReader.isRaftLog(path.toString()))
                    .sorted()
                    .toList();
        }
    }
}
