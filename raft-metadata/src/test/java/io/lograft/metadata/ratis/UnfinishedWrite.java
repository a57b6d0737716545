package io.lograft.metadata.ratis;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Leaves the files of a stopped voter as a power cut does: the disk has stored any of the sectors that were not fsynced. */
final class UnfinishedWrite {
    static final int SECTOR_BYTES = 512;

    private UnfinishedWrite() {}

    /** Appends entries to the Raft log, without an fsync. */
    static void append(VoterFiles files, List<LogEntryProto> entries, Random random) throws IOException {
        Path file = RaftLogFile.listIn(files.log()).stream()
                .filter(path -> RaftLogAndStoreReader.isOpen(path.toString()))
                .findFirst()
                .orElse(files.log()
                        .resolve(RaftLogFile.openName(entries.getFirst().getIndex())));
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.write(RaftLogFile.contentOf(
                Files.exists(file) ? RaftLogFile.read(file).entries() : List.of()));
        int flushedBytes = content.size();
        for (LogEntryProto entry : entries) {
            content.write(stored(entry));
        }
        content.write(new byte[random.nextInt(2 * SECTOR_BYTES)]);
        Files.write(file, withSectors(content.toByteArray(), flushedBytes, sector -> random.nextBoolean()));
    }

    /** Returns an entry as it stands in a file. */
    static byte[] stored(LogEntryProto entry) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        entry.writeDelimitedTo(bytes);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.toByteArray());
        bytes.write(ByteBuffer.allocate(Integer.BYTES)
                .putInt((int) checksum.getValue())
                .array());
        return bytes.toByteArray();
    }

    /** Returns the content with zeros in the unflushed sectors that were not stored. The first of them has the number 0. */
    static byte[] withSectors(byte[] content, int flushedBytes, IntPredicate isStored) {
        byte[] stored = content.clone();
        int first = flushedBytes / SECTOR_BYTES;
        for (int sector = first; sector * SECTOR_BYTES < stored.length; sector++) {
            if (!isStored.test(sector - first)) {
                int end = Math.min(stored.length, (sector + 1) * SECTOR_BYTES);
                Arrays.fill(stored, Math.max(flushedBytes, sector * SECTOR_BYTES), end, (byte) 0);
            }
        }
        return stored;
    }
}
