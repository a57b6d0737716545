package io.lograft.broker.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.FileStore.OpenMode;
import io.lograft.broker.log.io.ForwardingStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write of the inventory costs in proportion to its change, and its files do not grow with history. */
final class InventoryCostTest {
    private static final int CHANGES = 4_000;

    private long writtenBytes;

    @ParameterizedTest
    @ValueSource(ints = {2_000, 8_000})
    void theBytesForANewLogDoNotGrowWithTheNumberOfLogs(int logCount) throws IOException {
        FileStore disk = countingDisk();
        LogInventory inventory = inventoryOn(disk);
        for (int partition = 0; partition < logCount; partition++) {
            inventory.put(entry(partition));
        }
        inventory.write();
        inventory.writeView();

        writtenBytes = 0;
        for (int partition = logCount; partition < logCount + CHANGES; partition++) {
            inventory.put(entry(partition));
            if (partition % 10 == 9) {
                inventory.write();
                inventory.writeViewIfDue();
            }
        }

        assertThat(writtenBytes / CHANGES).isLessThan(500);
        assertThat(InventoryStore.entriesIn(disk).orElseThrow()).hasSize(logCount + CHANGES);
    }

    @Test
    void logsThatCameAndWentDoNotMakeTheFilesGrow() throws IOException {
        FileStore disk = new FaultyFileStore();
        LogInventory inventory = inventoryOn(disk);
        inventory.put(entry(0));
        inventory.write();

        long largestBytes = 0;
        for (int partition = 1; partition <= CHANGES; partition++) {
            inventory.put(entry(partition));
            inventory.write();
            inventory.remove(entry(partition).folder());
            inventory.write();
            largestBytes = Math.max(
                    largestBytes,
                    Math.max(disk.sizeBytes(InventoryFile.NAME), disk.sizeBytes(InventoryFile.COPY_NAME)));
        }

        // The files take appended changes up to 64 KiB, and are rewritten then.
        assertThat(largestBytes).isBetween(64L << 10, 65L << 10);
        assertThat(InventoryStore.entriesIn(disk).orElseThrow()).containsExactly(entry(0));
    }

    private static LogInventory inventoryOn(FileStore disk) throws IOException {
        MetaPropertiesFile meta = new MetaPropertiesFile(disk);
        meta.recordIdentity(new LogDirectory.Identity("cluster", "directory", 1, 1));
        LogInventory inventory = new LogInventory(disk, meta);
        return inventory;
    }

    private static InventoryEntry entry(int partition) {
        return new InventoryEntry(
                LogFolder.inUse(new TopicPartition("many", partition)),
                Optional.of(new TopicId(1, 1)),
                InventoryEntry.Offsets.OF_EMPTY_LOG);
    }

    private FileStore countingDisk() {
        return new ForwardingStore(new FaultyFileStore()) {
            @Override
            public LogFile open(String path, OpenMode mode) throws IOException {
                return new ForwardingFile(super.open(path, mode)) {
                    @Override
                    public void write(long position, ByteBuffer... sources) throws IOException {
                        writtenBytes += Stream.of(sources)
                                .mapToInt(ByteBuffer::remaining)
                                .sum();
                        super.write(position, sources);
                    }
                };
            }
        };
    }
}
