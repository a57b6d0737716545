package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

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
 * <p>A directory stores its inventory in {@link CheckpointsByName} until it is converted, and then in the {@link
 * InventoryFile}. A mark in {@code meta.properties} commits the conversion. Until that is written, both forms are
 * written, and only the older one is read. Both are also written while the metadata version allows a rollback, as it does
 * again after the restore of an older backup.
 */
final class LogInventory {

    private final FileStore store;
    private final MetaPropertiesFile meta;
    private final CheckpointsByName byName;
    private final Map<LogFolder.State, Map<String, InventoryEntry>> present = new EnumMap<>(LogFolder.State.class);
    private final List<InventoryEntry> missing = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** The entries of the inventory file, until they are compared with the folders. */
    private List<InventoryEntry> stored = List.of();

    private boolean isSurveyed;
    private boolean mayConvert;
    private boolean isChanged;
    private boolean isViewStale = true;
    /** The folders of logs and copies that the stored inventory lacks. */
    private final Set<LogFolder> unwritten = new HashSet<>();
    /** Whether the stored inventory lists a log or copy that is gone. */
    private boolean hasStaleEntries;
    /** Whether no write has been attempted since the last such entry went. */
    private boolean isWriteDue;

    /** Reads the stored inventory. The folders are surveyed at the first use, so that disks do that in parallel. */
    LogInventory(FileStore store, MetaPropertiesFile meta) throws IOException {
        this.store = store;
        this.meta = meta;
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
        Optional<List<InventoryEntry>> first = InventoryFile.read(store, InventoryFile.NAME);
        Optional<List<InventoryEntry>> copy = InventoryFile.read(store, InventoryFile.COPY_NAME);
        stored = first.or(() -> copy).orElse(List.of());
        isChanged = first.isEmpty() || !first.equals(copy);
        if (first.isEmpty() && copy.isEmpty()) {
            warnings.add(InventoryFile.NAME + " and its copy are missing or damaged, and are rebuilt from the folders;"
                    + " deleted records of a log's first segment may be readable again");
        } else if (first.isEmpty() || copy.isEmpty()) {
            warnings.add((first.isEmpty() ? InventoryFile.NAME : InventoryFile.COPY_NAME)
                    + " is missing or damaged, and is restored from its twin");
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
        result.present()
                .forEach(entry -> present.get(entry.state()).put(entry.folder().name(), entry));
        missing.addAll(result.missing());
        isChanged |= !meta.hasInventory() || !stored.equals(all());
        // The stored entries may be those of an interrupted change, until they are written again.
        hasStaleEntries = isChanged && meta.hasInventory();
        result.present().stream()
                .filter(entry -> entry.offsets().equals(InventoryEntry.Offsets.UNKNOWN))
                .forEach(entry -> unwritten.add(entry.folder()));
        isWriteDue = isChanged;
        stored = List.of();
        isSurveyed = true;
    }

    /** Returns what a folder tells about itself. Only a copy's name is sure to have the right topic id. */
    InventoryEntry inspect(LogFolder folder) throws IOException {
        Optional<TopicId> topic = folder.state() == LogFolder.State.COPY ? folder.topic() : readTopic(folder);
        return new InventoryEntry(folder, topic, InventoryEntry.Offsets.UNKNOWN);
    }

    private Optional<TopicId> readTopic(LogFolder folder) throws IOException {
        try {
            return new LogFolderFiles(store, folder.name()).readTopic();
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE) {
                throw failed;
            }
            // Opening the log meets this failure again, and reports it.
            return Optional.empty();
        }
    }

    // ---- reading

    synchronized List<InventoryEntry> entries(LogFolder.State state) throws IOException {
        survey();
        return List.copyOf(present.get(state).values());
    }

    synchronized Optional<InventoryEntry> find(LogFolder folder) throws IOException {
        survey();
        return Optional.ofNullable(present.get(folder.state()).get(folder.name()));
    }

    synchronized List<InventoryEntry> missing() throws IOException {
        survey();
        return List.copyOf(missing);
    }

    /** Returns true if a new log in this folder might be given the stored checkpoints of a former log. */
    synchronized boolean mayListFormerLog(LogFolder folder) throws IOException {
        survey();
        return hasStaleEntries || !missing.isEmpty() || (mayBeReadByName() && byName.mayHave(folder.partition()));
    }

    synchronized void warn(String warning) {
        warnings.add(warning);
    }

    synchronized List<String> takeWarnings() {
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
        isChanged |= !entry.equals(before);
        if (before == null && !entry.state().isSetAside()) {
            unwritten.add(entry.folder());
            missing.removeIf(gone -> gone.topic().isPresent()
                    ? gone.id().equals(entry.id())
                    : gone.folder().equals(entry.folder()));
        }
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
        if (present.get(folder.state()).remove(folder.name()) != null) {
            isChanged = true;
            if (!folder.state().isSetAside()) {
                unwritten.remove(folder);
                noteStaleEntry();
            }
        }
    }

    synchronized void forgetMissing() throws IOException {
        if (!missing().isEmpty()) {
            missing.clear();
            noteStaleEntry();
        }
    }

    private void noteStaleEntry() {
        isChanged = true;
        hasStaleEntries = true;
        isWriteDue = true;
    }

    /** Renames the folder of a closed log or copy, durably. The log keeps its checkpoints, whenever a crash comes. */
    synchronized void rename(InventoryEntry entry, LogFolder to) throws IOException {
        if (hasStaleEntries || meta.hasInventory()) {
            // The log is opened again with these checkpoints, and takes them for durable.
            write();
        }
        isChanged = true;
        if (mayBeReadByName()) {
            List<InventoryEntry> afterwards = all();
            afterwards.remove(entry);
            afterwards.add(entry.movedTo(to));
            byName.write(afterwards, List.of(entry));
        }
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
        present.get(to.state()).put(to.name(), entry.movedTo(to));
        if (unwritten.remove(entry.folder())) {
            unwritten.add(to);
        }
    }

    // ---- writing

    /** Lets the next write convert the directory. */
    synchronized void allowConversion() {
        mayConvert = true;
    }

    private boolean mayBeReadByName() {
        return !meta.hasInventory() || !mayConvert;
    }

    private boolean isConverting() {
        return mayConvert && !meta.hasInventory() && meta.identity().isPresent();
    }

    /** Writes all changes, durably. */
    synchronized void write() throws IOException {
        survey();
        if (!isChanged && !isConverting()) {
            return;
        }
        List<InventoryEntry> entries = all();
        if (meta.hasInventory()) {
            InventoryFile.write(store, entries);
        }
        if (mayBeReadByName()) {
            byName.write(entries);
        }
        if (isConverting()) {
            InventoryFile.write(store, entries);
            meta.recordInventory();
        }
        isChanged = false;
        hasStaleEntries = false;
        isWriteDue = false;
        isViewStale = true;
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

    /** Brings the view by name up to date after a {@link #write}, as far as the disk has room. */
    synchronized void writeView() throws IOException {
        try {
            if (meta.hasInventory() && isViewStale) {
                byName.writeView(all());
                isViewStale = false;
            }
        } catch (DiskFullException full) {
            isViewStale = true;
        }
    }
}
