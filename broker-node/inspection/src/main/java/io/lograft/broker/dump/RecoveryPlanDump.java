package io.lograft.broker.dump;

import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.InventoryFile;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.recovery.LogCheckpoints;
import io.lograft.broker.log.recovery.LogRecovery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prints what a broker's start would do to the files of a partition, for {@code log dump --verify}. Beside a running
 * broker, that is a start after a kill.
 */
final class RecoveryPlanDump {

    private static final int ATTEMPTS = 3;
    private static final String BOOT_ID = "boot-id";

    private final LogDumpOutput out;
    /** The journals that were read, by their log directory. All its partitions share them. */
    private final Map<String, DirectoryJournals> journals = new HashMap<>();

    /** The inventory file that was read last, and its offsets by folder. A running broker keeps replacing it. */
    private byte[] inventory = new byte[0];

    private final Map<String, InventoryEntry.Offsets> listed = new HashMap<>();

    RecoveryPlanDump(LogDumpOutput out) {
        this.out = out;
    }

    /** Prints the plan for a partition's directory. A copy outside a broker's log directory has none. */
    void dump(String directory) throws IOException {
        String parent = LogDumpFileNames.parent(directory);
        if (!out.options().isVerifying()
                || out.options().hasRange()
                || !LogDumpFileNames.isPartition(LogDumpFileNames.of(directory))
                || !ReadOnlyFiles.exists(parent + "/" + BOOT_ID)) {
            return;
        }
        String obstacle = "its files keep changing";
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Optional<List<String>> before = ReadOnlyFiles.list(directory);
            try {
                List<String> steps = plan(parent, LogDumpFileNames.of(directory));
                if (ReadOnlyFiles.list(directory).equals(before)) {
                    steps.forEach(step -> out.recoveryStep(directory, step));
                    return;
                }
            } catch (IOException failed) {
                // A running broker may have deleted a file, or overwritten a part of its journal.
                obstacle = DiskFault.describe(failed);
                journals.remove(parent);
            }
        }
        out.notice(directory, -1, -1, "the recovery of this log cannot be planned now: " + obstacle);
    }

    private List<String> plan(String logDirectory, String folder) throws IOException {
        LogCheckpoints checkpoints = checkpointsOf(logDirectory, folder);
        FileStore store = NioFileStore.at(logDirectory);
        if (!journals.containsKey(logDirectory)) {
            journals.put(logDirectory, new DirectoryJournals(store));
        }
        return new LogRecovery(store, folder, journals.get(logDirectory), checkpoints).describe();
    }

    /** Returns the checkpoints in the inventory, or those by name if it does not list the log. */
    private LogCheckpoints checkpointsOf(String logDirectory, String folder) throws IOException {
        String root = logDirectory + "/";
        boolean isClean = ReadOnlyFiles.exists(root + LogDumpFileNames.CLEAN);
        // An inventory without the mark is left from an interrupted conversion, or from before a rollback.
        boolean isConverted =
                new String(read(root + LogDumpFileNames.META), StandardCharsets.UTF_8).contains("\ninventory=");
        byte[] content = isConverted ? read(root + InventoryFile.NAME) : new byte[0];
        byte[] copy = isConverted ? read(root + InventoryFile.COPY_NAME) : new byte[0];
        if (!Arrays.equals(content, inventory) || listed.isEmpty()) {
            inventory = content;
            listed.clear();
            InventoryFile.parse(content)
                    .or(() -> InventoryFile.parse(copy))
                    .map(InventoryFile.Content::entries)
                    .orElse(List.of())
                    .forEach(entry -> listed.put(entry.folder().name(), entry.offsets()));
        }
        InventoryEntry.Offsets offsets = listed.get(folder);
        if (offsets != null) {
            return new LogCheckpoints(
                    isClean, offsets.recoveryPoint(), offsets.highWatermark(), offsets.logStartOffset());
        }
        return new LogCheckpoints(
                isClean,
                TextFileReader.checkpointed(root + LogDumpFileNames.RECOVERY_POINTS, folder),
                TextFileReader.checkpointed(root + LogDumpFileNames.HIGH_WATERMARKS, folder),
                TextFileReader.findCheckpointed(root + LogDumpFileNames.LOG_STARTS, folder)
                        .orElse(-1));
    }

    private static byte[] read(String path) throws IOException {
        return ReadOnlyFiles.readWhole(path, TextFileReader.SIZE_BYTES_MAX).orElse(new byte[0]);
    }
}
