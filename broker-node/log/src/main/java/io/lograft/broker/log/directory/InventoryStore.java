package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and writes the {@link InventoryFile} of a log directory and its copy. The inventory is the only record of a log's
 * start, and of a folder that is gone, so it cannot be rebuilt in full. With the copy, one damaged file costs nothing.
 *
 * <p>Each write goes to the file first, and then to the copy. After a crash in between, either content is valid. Changes
 * are appended until they outweigh the first block, so a write costs in proportion to its change. Not thread-safe.
 */
public final class InventoryStore {
    /** A small inventory is not rewritten more often than this, because a rewrite takes twice the fsyncs. */
    private static final int APPENDED_BYTES_MIN = 64 << 10;

    private static final List<String> NAMES = List.of(InventoryFile.NAME, InventoryFile.COPY_NAME);

    /**
     * The stored inventory.
     *
     * @param entries none if both files are missing or damaged
     * @param damaged the files that are missing or damaged, or that lack changes which the other has made durable
     * @param isCompact true if both files are equal, and have one block
     */
    public record Stored(List<InventoryEntry> entries, List<String> damaged, boolean isCompact) {}

    private final FileStore store;

    /** The size of both files. It is 0 unless they are equal and end with a whole block, which an append needs. */
    private long sizeBytes;

    private long firstBlockBytes;

    public InventoryStore(FileStore store) {
        this.store = store;
    }

    /** Returns the entries of a directory that has an inventory, or empty for any other. Takes no lock. */
    public static Optional<List<InventoryEntry>> entriesIn(FileStore store) throws IOException {
        return MetaPropertiesFile.isConverted(store)
                ? Optional.of(new InventoryStore(store).read().entries())
                : Optional.empty();
    }

    /** Reads the log starts that the inventory knows of the logs in use, like {@link #entriesIn}. */
    public static Map<TopicPartition, Long> logStartsIn(FileStore store) throws IOException {
        Map<TopicPartition, Long> starts = new HashMap<>();
        for (InventoryEntry log : entriesIn(store).orElse(List.of())) {
            if (log.state() == LogFolder.State.IN_USE && log.offsets().logStartOffset() >= 0) {
                starts.put(log.folder().partition(), log.offsets().logStartOffset());
            }
        }
        return starts;
    }

    public Stored read() throws IOException {
        byte[] file = read(InventoryFile.NAME);
        byte[] copy = read(InventoryFile.COPY_NAME);
        Optional<InventoryFile.Content> inFile = InventoryFile.parse(file);
        Optional<InventoryFile.Content> inCopy = InventoryFile.parse(copy);
        int fileBytes = inFile.map(InventoryFile.Content::intactBytes).orElse(0);
        int copyBytes = inCopy.map(InventoryFile.Content::intactBytes).orElse(0);
        boolean isCopyAhead = copyBytes > fileBytes && Arrays.equals(file, 0, fileBytes, copy, 0, fileBytes);

        List<String> damaged = new ArrayList<>();
        if (inFile.isEmpty() || isCopyAhead) {
            damaged.add(InventoryFile.NAME);
        }
        if (inCopy.map(InventoryFile.Content::hasDamage).orElse(true)) {
            damaged.add(InventoryFile.COPY_NAME);
        }
        boolean isCompact = Arrays.equals(file, copy)
                && fileBytes == file.length
                && inFile.filter(content -> content.blockCount() == 1).isPresent();
        sizeBytes = isCompact ? fileBytes : 0;
        firstBlockBytes = sizeBytes;
        return new Stored(
                (isCopyAhead ? inCopy : inFile)
                        .map(InventoryFile.Content::entries)
                        .orElse(List.of()),
                damaged,
                isCompact);
    }

    private byte[] read(String name) throws IOException {
        return store.exists(name) ? AtomicFileIo.readOrEmpty(store, name) : new byte[0];
    }

    /** Replaces both files, durably. */
    public void rewrite(List<InventoryEntry> entries) throws IOException {
        byte[] content = InventoryFile.format(entries);
        sizeBytes = 0;
        for (String name : NAMES) {
            AtomicFileIo.replace(store, name, content);
        }
        sizeBytes = content.length;
        firstBlockBytes = sizeBytes;
    }

    /** Appends changes to both files, durably. Returns false, and writes nothing, if they have to be rewritten instead. */
    boolean tryAppend(Map<InventoryFile.Key, Optional<InventoryEntry>> changes) throws IOException {
        long position = sizeBytes;
        if (position == 0 || position - firstBlockBytes > Math.max(firstBlockBytes, APPENDED_BYTES_MIN)) {
            return false;
        }
        for (String name : NAMES) {
            // A rewrite also replaces a file that was deleted or cut meanwhile.
            if (!store.exists(name) || store.sizeBytes(name) != position) {
                return false;
            }
        }
        byte[] block = InventoryFile.formatChanges(changes);
        sizeBytes = 0;
        for (String name : NAMES) {
            try (LogFile file = store.open(name, FileStore.OpenMode.WRITE)) {
                file.write(position, ByteBuffer.wrap(block));
                file.force();
            }
        }
        sizeBytes = position + block.length;
        return true;
    }
}
