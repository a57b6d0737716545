package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;
import java.util.List;
import java.util.function.ToLongFunction;

/** Gives a stopped log directory the form of Lograft 0.6.0, whose inventory is in Kafka's three checkpoints. */
public final class UnconvertedLogDirectory {
    private UnconvertedLogDirectory() {}

    public static void make(FileStore store) throws IOException {
        List<InventoryEntry> logs = InventoryStore.entriesIn(store).orElseThrow();
        write(store, "recovery-point-offset-checkpoint", logs, InventoryEntry.Offsets::recoveryPoint);
        write(store, "replication-offset-checkpoint", logs, InventoryEntry.Offsets::highWatermark);
        write(store, "log-start-offset-checkpoint", logs, InventoryEntry.Offsets::logStartOffset);
        LogDirectory.Identity owner = new MetaPropertiesFile(store).identity().orElseThrow();
        AtomicFileIo.replaceText(
                store,
                "meta.properties",
                "version=1\ncluster.id=" + owner.clusterId() + "\ndirectory.id=" + owner.directoryId() + "\nbroker.id="
                        + owner.brokerId() + "\nbroker.epoch=" + owner.brokerEpoch() + "\n");
        store.delete(InventoryFile.NAME);
        store.delete(InventoryFile.COPY_NAME);
        store.syncDirectory("");
    }

    private static void write(
            FileStore store, String file, List<InventoryEntry> logs, ToLongFunction<InventoryEntry.Offsets> offset)
            throws IOException {
        CheckpointFile.replace(
                store,
                file,
                logs.stream()
                        .filter(log -> !log.state().isSetAside() && offset.applyAsLong(log.offsets()) >= 0)
                        .map(log -> topicOf(log.folder()) + " "
                                + log.folder().partition().partition() + " " + offset.applyAsLong(log.offsets()))
                        .toList());
    }

    private static String topicOf(LogFolder folder) {
        return folder.id()
                .map(copy -> copy.topic() + "~future")
                .orElse(folder.partition().topic());
    }
}
