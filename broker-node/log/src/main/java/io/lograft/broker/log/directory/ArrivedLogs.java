package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The logs that an operator has moved or copied into one log directory while the broker was stopped. A moved log takes
 * along what its former directory has of it. Used by the thread that starts the broker, before any log is opened.
 */
public final class ArrivedLogs {
    private final FileStore store;
    private final LogInventory inventory;
    private final DirectoryJournals journals;
    private final boolean wasStoppedCleanly;
    private final Map<PartitionId, LogFolder> folders = new TreeMap<>();

    /** The folders that come from a directory which was not stopped cleanly. */
    private final Set<LogFolder> unclean = new HashSet<>();

    ArrivedLogs(FileStore store, LogInventory inventory, DirectoryJournals journals, boolean wasStoppedCleanly) {
        this.store = store;
        this.inventory = inventory;
        this.journals = journals;
        this.wasStoppedCleanly = wasStoppedCleanly;
    }

    void find() throws IOException {
        for (InventoryEntry log : inventory.unlistedLogs()) {
            log.id().ifPresent(id -> folders.put(id, log.folder()));
        }
    }

    /**
     * Gives each log that was moved between these directories its checkpoints, and the journals with its newest records.
     *
     * @throws LogDirectory.MisplacedFolderException if a log has come from elsewhere, and its journal has not
     */
    public static void followMoves(List<ArrivedLogs> directories) throws IOException {
        for (ArrivedLogs target : directories) {
            List<ArrivedLogs> others =
                    directories.stream().filter(other -> !other.equals(target)).toList();
            for (ArrivedLogs former : others) {
                target.takeOverFrom(former);
            }
            target.requireJournals(others);
        }
    }

    private void takeOverFrom(ArrivedLogs former) throws IOException {
        Map<PartitionId, InventoryEntry> gone = new HashMap<>();
        former.inventory.missing().forEach(entry -> entry.id().ifPresent(id -> gone.put(id, entry)));
        for (InventoryEntry log : gone.isEmpty() ? List.<InventoryEntry>of() : logsInUse()) {
            InventoryEntry before = gone.get(log.id().orElse(null));
            if (before == null) {
                continue;
            }
            journals.copyFor(log.folder().name(), former.store);
            if (!former.wasStoppedCleanly) {
                unclean.add(log.folder());
            }
            // A start that did not get to report the move has given it those checkpoints already. A log with others has
            // been here before, and may be a leftover, which those checkpoints would make look damaged.
            if (log.isUnlisted() || log.offsets().equals(before.offsets())) {
                inventory.put(log.with(before.offsets()));
                folders.put(log.id().orElseThrow(), log.folder());
            }
        }
    }

    /** The copy of a log that is still in its place needs no journal, because it is only set aside. */
    private void requireJournals(List<ArrivedLogs> others) throws IOException {
        for (Map.Entry<PartitionId, LogFolder> log : folders.entrySet()) {
            Optional<String> journal = journals.firstMissingFor(log.getValue().name());
            if (journal.isPresent() && !isAtHomeIn(others, log.getKey())) {
                throw new LogDirectory.MisplacedFolderException(
                        "the folder " + log.getValue().name()
                                + " was moved to " + store + " after a crash, and its newest records are in the file "
                                + journal.get()
                                + " of its former log directory; move the folder back, copy that file too, or delete the folder if it is only a copy");
            }
        }
    }

    private static boolean isAtHomeIn(List<ArrivedLogs> directories, PartitionId id) throws IOException {
        for (ArrivedLogs directory : directories) {
            if (!directory.folders.containsKey(id)
                    && directory.logsInUse().stream().anyMatch(log -> log.id().equals(Optional.of(id)))) {
                return true;
            }
        }
        return false;
    }

    private List<InventoryEntry> logsInUse() throws IOException {
        return inventory.entries(LogFolder.State.IN_USE);
    }

    /** Returns the partitions of the logs. Any other log in the directory has a history there, and may be a leftover. */
    public Set<PartitionId> ids() {
        return Set.copyOf(folders.keySet());
    }

    boolean needsRecovery(LogFolder folder) {
        return unclean.contains(folder);
    }
}
