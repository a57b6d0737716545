package io.lograft.broker.log.directory;

import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.recovery.LogRecovery;
import io.lograft.broker.log.recovery.RepairedLog;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Repairs the logs of one log directory that cannot be opened. A repair may give up records, so a file names the repaired logs
 * until the cluster has learned of that. Used by the thread that uses the directory.
 */
public final class LogRepairs {
    private static final String REPAIRED = "repaired-logs";

    private final FileStore store;
    private final LogInventory inventory;
    private final LogOpener opener;
    private final ShutdownMarkers markers;
    private final Set<TopicPartition> repaired = new TreeSet<>();

    LogRepairs(FileStore store, LogInventory inventory, LogOpener opener, ShutdownMarkers markers) throws IOException {
        this.store = store;
        this.inventory = inventory;
        this.opener = opener;
        this.markers = markers;
        AtomicFileIo.readText(store, REPAIRED)
                .lines()
                .forEach(line -> LogFolder.parse(line).map(LogFolder::partition).ifPresent(repaired::add));
    }

    /**
     * Makes a log that {@link LogOpener#openPartition} refuses usable again, as {@link LogRecovery#repair} describes. Returns empty
     * for a log that opens. It is meant for a tool, which does not call {@link LogDirectory#beginWriting}.
     */
    public Optional<RepairedLog> repair(TopicPartition name, long nowMs) throws IOException {
        try {
            opener.openPartition(name, LogConfig.DEFAULTS, nowMs).abandon();
            return Optional.empty();
        } catch (CorruptLogException damage) {
            // The loss is recorded first, or the next startup would treat the shortened log as complete.
            repaired.add(name);
            markers.deleteCleanMarker();
            AtomicFileIo.replaceText(
                    store,
                    REPAIRED,
                    repaired.stream().map(TopicPartition::toString).collect(Collectors.joining("\n")));
            LogRecovery.Archive archive =
                    offset -> new LogFolderFiles(store, name.toString()).archiveFrom(name, offset);
            return Optional.of(opener.recovery(
                            inventory.refresh(LogFolder.inUse(name)),
                            markers.lastStop().isClean())
                    .repair(damage, archive, nowMs));
        }
    }

    /**
     * Returns true if the partition's log was repaired, and the cluster had not learned of the repair when this
     * directory was opened.
     */
    public boolean wasRepaired(TopicPartition name) {
        return repaired.contains(name);
    }

    /** Deletes the list of repaired logs, durably. */
    void lossesReported() throws IOException {
        if (!repaired.isEmpty() && store.delete(REPAIRED)) {
            store.syncDirectory("");
        }
    }
}
