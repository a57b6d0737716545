package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The logs of one log directory, with their topic ids, folders and checkpoints. It is kept in memory, and changes share
 * a write. Thread-safe, because several threads open or create logs at a time.
 *
 * <p>The stored inventory may lag behind the folders, which {@link InventoryComparison} makes up for. By two rules, a listed
 * log without a folder is a loss, if the metadata still places its replica here:
 *
 * <ul>
 *   <li>A new log is listed after its folder is durable, and before it takes a record.
 *   <li>A log is unlisted before its folder is deleted. Only a full disk reverses that order.
 * </ul>
 *
 * <p>A directory of Lograft 0.6.0 or earlier has its inventory in {@link CheckpointsByName}. The first write converts it to
 * an {@link InventoryFile}, and a mark in {@code meta.properties} commits that. No folder is renamed before.
 */
public final class LogInventory {
    /** Up to this many logs, the view by name follows each checkpoint. */
    private static final int SMALL_VIEW_ENTRIES = 1_000;

    /** A larger view is written once this part of its entries has changed. */
    private static final int VIEW_CHANGES_PART = 4;

    private final FileStore store;
    private final MetaPropertiesFile meta;
    private final InventoryStore files;
    private final CheckpointsByName byName;
    private final Map<LogFolder.State, Map<String, InventoryEntry>> present = new EnumMap<>(LogFolder.State.class);
    private final List<InventoryEntry> missing = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** The entries of the inventory file, until they are compared with the folders. */
    private List<InventoryEntry> stored = List.of();

    /** Whether the inventory was lost, so that a folder which it does not list need not be new here. */
    private boolean isLost;

    private boolean isSurveyed;

    /** The entries that have changed since the last write. An empty value stands for an entry that is gone. */
    private final Map<InventoryFile.Key, Optional<InventoryEntry>> changes = new LinkedHashMap<>();

    /** Whether the stored inventory may differ in more than {@link #changes}. */
    private boolean needsRewrite;

    /** The number of changes that the view by name lacks. */
    private int changesSinceView = Integer.MAX_VALUE;
    /** The folders of logs and copies that the stored inventory lacks. Their names need not be durable yet. */
    private final Set<LogFolder> unwritten = new HashSet<>();
    /** Whether the stored inventory lists a log or copy that is gone. */
    private boolean hasStaleEntries;
    /** Whether no write has been attempted since the last such entry went. */
    private boolean isWriteDue;

    /** Reads the stored inventory. The folders are surveyed at the first use, so that disks do that in parallel. */
    LogInventory(FileStore store, MetaPropertiesFile meta) throws IOException {
        this.store = store;
        this.meta = meta;
        this.files = new InventoryStore(store);
        this.byName = new CheckpointsByName(store);
        for (LogFolder.State state : LogFolder.State.values()) {
            present.put(state, new TreeMap<>());
        }
        if (meta.hasInventory()) {
            readInventoryFiles();
        }
        byName.read();
    }

    private void readInventoryFiles() throws IOException {
        InventoryStore.Stored read = files.read();
        stored = read.entries();
        needsRewrite = !read.isCompact();
        isLost = read.damaged().size() == 2 && stored.isEmpty();
        if (isLost) {
            warnings.add(InventoryFile.NAME + " and its copy are missing or damaged, and are rebuilt from the folders;"
                    + " deleted records of a log's first segment may be readable again");
        } else {
            read.damaged()
                    .forEach(name -> warnings.add(name + " is missing or damaged, and is restored from its twin"));
        }
    }

    private void survey() throws IOException {
        if (isSurveyed) {
            return;
        }
        List<LogFolder> folders = LogFolder.list(store, state -> true);
        List<InventoryEntry> found = new ArrayList<>();
        for (LogFolder folder : folders) {
            found.add(inspect(folder));
        }
        InventoryComparison result =
                InventoryComparison.of(meta.hasInventory() ? stored : byName.toEntries(folders), found);
        if (meta.hasInventory() && !isLost) {
            requireOneFolderEach(result.present());
        }
        result.present()
                .forEach(entry -> present.get(entry.state()).put(entry.folder().name(), entry));
        missing.addAll(result.missing());
        needsRewrite |= !meta.hasInventory() || !stored.equals(all());
        // The stored entries may be those of an interrupted change, until they are written again.
        hasStaleEntries = needsRewrite;
        result.present().stream().filter(InventoryEntry::isUnlisted).forEach(entry -> unwritten.add(entry.folder()));
        isWriteDue = needsRewrite;
        stored = List.of();
        isSurveyed = true;
    }

    /** A broker renames a log that has another topic's name, and would replace the original with its copy. */
    private void requireOneFolderEach(List<InventoryEntry> logs) throws LogDirectory.MisplacedFolderException {
        Map<PartitionId, InventoryEntry> byId = new HashMap<>();
        for (InventoryEntry log : logs) {
            InventoryEntry twin =
                    log.state() == LogFolder.State.IN_USE && log.id().isPresent()
                            ? byId.put(log.id().get(), log)
                            : null;
            if (twin != null && (twin.isUnlisted() || log.isUnlisted())) {
                throw new LogDirectory.MisplacedFolderException(
                        "the folders " + twin.folder().name() + " and "
                                + log.folder().name() + " in " + store + " have the same partition; move the copy, "
                                + (twin.isUnlisted() ? twin : log).folder().name() + ", out of the log directory");
            }
        }
    }

    /** Returns what a folder tells about itself. Only a copy's name is sure to have the right topic id. */
    InventoryEntry inspect(LogFolder folder) throws IOException {
        if (folder.state() == LogFolder.State.COPY) {
            return new InventoryEntry(folder, folder.topic(), InventoryEntry.Offsets.UNKNOWN);
        }
        Optional<LogFolderFiles.Owner> owner = readOwner(folder);
        int named = folder.partition().partition();
        int stated = owner.map(known -> known.partition().orElse(named)).orElse(named);
        if (stated != named && folder.state() == LogFolder.State.IN_USE && !isSurveyed) {
            throw new LogDirectory.MisplacedFolderException("the folder " + folder.name() + " in " + store
                    + " has the log of partition " + stated + "; rename it to "
                    + folder.partition().topic() + "-"
                    + stated + ", or move it out of the log directory");
        }
        return new InventoryEntry(folder, owner.map(LogFolderFiles.Owner::topic), InventoryEntry.Offsets.UNKNOWN);
    }

    private Optional<LogFolderFiles.Owner> readOwner(LogFolder folder) throws IOException {
        try {
            return new LogFolderFiles(store, folder.name()).readOwner();
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE) {
                throw failed;
            }
            // Opening the log meets this failure again, and reports it.
            return Optional.empty();
        }
    }

    // ---- reading

    /** Returns the logs in this state, also those that may not open. */
    public synchronized List<InventoryEntry> entries(LogFolder.State state) throws IOException {
        survey();
        return List.copyOf(present.get(state).values());
    }

    /** Returns the logs in use to which the inventory has given no checkpoints, unless the inventory itself was lost. */
    synchronized List<InventoryEntry> unlistedLogs() throws IOException {
        return entries(LogFolder.State.IN_USE).stream()
                .filter(log -> !isLost && log.isUnlisted())
                .toList();
    }

    synchronized Optional<InventoryEntry> find(LogFolder folder) throws IOException {
        survey();
        return Optional.ofNullable(present.get(folder.state()).get(folder.name()));
    }

    /** Returns the logs and copies that were listed at startup, but had no folder. Their records are lost. */
    public synchronized List<InventoryEntry> missing() throws IOException {
        survey();
        return List.copyOf(missing);
    }

    /** Returns true if a new log in this folder might be given the stored checkpoints of a former log. */
    synchronized boolean mayListFormerLog(LogFolder folder) throws IOException {
        survey();
        return hasStaleEntries || !missing.isEmpty();
    }

    synchronized void warn(String warning) {
        warnings.add(warning);
    }

    /** Returns the damage that the directory has mended by itself since the last call, for the broker's log. */
    public synchronized List<String> takeWarnings() {
        List<String> taken = List.copyOf(warnings);
        warnings.clear();
        return taken;
    }

    private List<InventoryEntry> all() {
        List<InventoryEntry> all = new ArrayList<>(missing);
        present.values().forEach(entries -> all.addAll(entries.values()));
        return all;
    }

    // ---- changing

    /** Adds or replaces a folder's entry. A log that is there again is no longer missing. */
    synchronized void put(InventoryEntry entry) throws IOException {
        survey();
        InventoryEntry before = present.get(entry.state()).put(entry.folder().name(), entry);
        if (before == null && !entry.state().isSetAside()) {
            unwritten.add(entry.folder());
            removeMissing(gone -> gone.topic().isPresent()
                    ? gone.id().equals(entry.id())
                    : gone.folder().equals(entry.folder()));
        }
        if (!entry.equals(before)) {
            Optional.ofNullable(before).ifPresent(this::noteGone);
            note(entry);
        }
    }

    private void note(InventoryEntry entry) {
        changes.put(InventoryFile.Key.of(entry), Optional.of(entry));
    }

    private void noteGone(InventoryEntry entry) {
        changes.put(InventoryFile.Key.of(entry), Optional.empty());
    }

    private boolean removeMissing(Predicate<InventoryEntry> isRemoved) {
        missing.stream().filter(isRemoved).forEach(this::noteGone);
        return missing.removeIf(isRemoved);
    }

    /** Looks at a folder again, which an operator may have fixed or added, and returns its entry. */
    InventoryEntry refresh(LogFolder folder) throws IOException {
        InventoryEntry found = inspect(folder);
        InventoryEntry entry = find(folder)
                .filter(listed -> InventoryComparison.mayBeSameTopic(listed, found))
                .map(listed -> InventoryComparison.merge(listed, found))
                .orElse(found);
        if (store.exists(folder.name())) {
            put(entry);
        }
        return entry;
    }

    synchronized void remove(LogFolder folder) throws IOException {
        survey();
        InventoryEntry removed = present.get(folder.state()).remove(folder.name());
        if (removed != null) {
            noteGone(removed);
            if (!folder.state().isSetAside()) {
                unwritten.remove(folder);
                noteStaleEntry();
            }
        }
    }

    synchronized void forgetMissing(Predicate<InventoryEntry> isGivenUp) throws IOException {
        survey();
        if (removeMissing(isGivenUp)) {
            noteStaleEntry();
        }
    }

    private void noteStaleEntry() {
        hasStaleEntries = true;
        isWriteDue = true;
    }

    /** Renames the folder of a closed log or copy, durably. The log keeps its checkpoints, whenever a crash comes. */
    synchronized void rename(InventoryEntry entry, LogFolder to) throws IOException {
        // The log is opened again with these checkpoints, and takes them for durable.
        write();
        try {
            store.rename(entry.folder().name(), to.name());
            store.syncDirectory("");
        } catch (IOException failed) {
            if (store.exists(to.name()) && !store.exists(entry.folder().name())) {
                store.rename(to.name(), entry.folder().name());
            }
            throw failed;
        }
        present.get(entry.state()).remove(entry.folder().name());
        noteGone(entry);
        Optional.ofNullable(present.get(to.state()).put(to.name(), entry.movedTo(to)))
                .ifPresent(this::noteGone);
        note(entry.movedTo(to));
        if (unwritten.remove(entry.folder())) {
            unwritten.add(to);
        }
    }

    // ---- writing

    /** Writes all changes, durably. */
    synchronized void write() throws IOException {
        survey();
        if (changes.isEmpty() && !needsRewrite) {
            return;
        }
        if (!unwritten.isEmpty()) {
            // A listed folder that a power cut takes away would count as lost.
            store.syncDirectory("");
        }
        if (needsRewrite || !files.tryAppend(changes)) {
            files.rewrite(all());
        }
        if (!meta.hasInventory()) {
            meta.recordInventory();
        }
        changesSinceView = Math.clamp((long) changesSinceView + changes.size(), 1, Integer.MAX_VALUE);
        changes.clear();
        needsRewrite = false;
        hasStaleEntries = false;
        isWriteDue = false;
        unwritten.clear();
    }

    /** Writes the changes if the stored inventory lacks this folder. */
    synchronized void writeIfUnlisted(LogFolder folder) throws IOException {
        if (unwritten.contains(folder)) {
            write();
        }
    }

    /** Writes the changes if a log has gone since the last attempt. On a full disk they wait for the next checkpoint. */
    synchronized void writeIfDue() throws IOException {
        survey();
        try {
            if (isWriteDue) {
                write();
            }
        } catch (DiskFullException full) {
            // A full disk must allow the deletions that free it.
            isWriteDue = false;
        }
    }

    /** Brings the view by name up to date after a {@link #write}, if that costs in proportion to the changes. */
    synchronized void writeViewIfDue() throws IOException {
        int count = present.values().stream().mapToInt(Map::size).sum();
        if (count <= SMALL_VIEW_ENTRIES || changesSinceView >= count / VIEW_CHANGES_PART) {
            writeView();
        }
    }

    /** Brings the view by name up to date after a {@link #write}, as far as the disk has room. */
    synchronized void writeView() throws IOException {
        try {
            if (meta.hasInventory() && changesSinceView > 0) {
                byName.writeView(all());
                changesSinceView = 0;
            }
        } catch (DiskFullException full) {
            changesSinceView = Integer.MAX_VALUE;
        }
    }
}
