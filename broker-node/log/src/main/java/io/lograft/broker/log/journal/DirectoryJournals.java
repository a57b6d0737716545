package io.lograft.broker.log.journal;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * Holds the write-ahead journals of one log directory: the journal that this process writes, and any that crashed
 * processes have left. A journal is a file that also receives the batches of the directory's partitions, so that they
 * share one fsync.
 *
 * <p>A segment that relies on a journal for crash recovery names that journal in a marker file
 * ({@link JournaledSegmentMark}). A journal is kept as long as any marker file names it. Thread-safe.
 */
public final class DirectoryJournals {
    /** Bounds the space that a series of crashes takes, while the journals of former processes must stay. */
    public static final int FILES_MAX = 16;

    /** On a small disk, the journal takes at most this part. */
    private static final int DISK_PART = 100;

    private final FileStore store;
    private final List<JournalId> former;
    private final Map<JournalId, JournalIndex> read = new HashMap<>();
    private final Set<JournalId> kept = new HashSet<>();
    /** This process's journal, or null if it has none. */
    private WriteAheadJournal current;

    public DirectoryJournals(FileStore store) throws IOException {
        this.store = store;
        this.former = store.list("").stream()
                .flatMap(name -> JournalId.ofFile(name).stream())
                .collect(Collectors.toCollection(CopyOnWriteArrayList::new));
    }

    public boolean hasFormer() {
        return !former.isEmpty();
    }

    /** Returns true if former processes have left so many journals that this one gets none. */
    public boolean hasTooMany() {
        return former.size() >= FILES_MAX;
    }

    /**
     * Begins this process's journal, which writes nothing yet. Empty if the size or the disk is too small for one, or if
     * the directory has too many.
     */
    public synchronized Optional<WriteAheadJournal> begin(int sizeBytesMax) throws IOException {
        Check.that(current == null, store + " has a journal already");
        if (hasTooMany()) {
            return Optional.empty();
        }
        int sizeBytes = (int) Math.min(sizeBytesMax, store.totalBytes() / DISK_PART);
        current = sizeBytes < WriteAheadJournal.SIZE_BYTES_MIN ? null : new WriteAheadJournal(store, sizeBytes);
        return Optional.ofNullable(current);
    }

    /** Returns the journal damage that hides where the log with this mark ended, or empty if its end is known. */
    public Optional<String> damageOf(JournaledSegmentMark mark) throws IOException {
        return indexOf(mark.journal()).damageOf(mark);
    }

    /**
     * Present if damaged blocks may have had entries of this mark, so that only its segment can have their batches. The
     * log has reached this offset at least.
     */
    public OptionalLong missingEndOf(JournaledSegmentMark mark) throws IOException {
        return indexOf(mark.journal()).missingEndOf(mark);
    }

    /** Reads the entries to replay for a mark, in the order of writing. */
    public void forEachEntry(JournaledSegmentMark mark, JournalIndex.Reader reader) throws IOException {
        JournalIndex index = indexOf(mark.journal());
        if (index.hasEntries(mark)) {
            try (LogFile file = store.open(mark.journal().fileName(), FileStore.OpenMode.READ)) {
                index.forEach(mark, file::read, reader);
            }
        }
    }

    /** Returns the entries of a mark in the order of writing, by the position of their batches in the journal. */
    public Map<Long, JournalEntry> entriesOf(JournaledSegmentMark mark) throws IOException {
        JournalIndex index = indexOf(mark.journal());
        if (!index.hasEntries(mark)) {
            return Map.of();
        }
        try (LogFile file = store.open(mark.journal().fileName(), FileStore.OpenMode.READ)) {
            return index.entriesOf(mark, file::read);
        }
    }

    /** Returns a journal's index. It is empty for this process's journal, whose segments have lost nothing. */
    private synchronized JournalIndex indexOf(JournalId id) throws IOException {
        if (current != null && current.id().equals(id)) {
            return JournalIndex.EMPTY;
        }
        if (!read.containsKey(id)) {
            read.put(id, read(id));
        }
        return read.get(id);
    }

    private JournalIndex read(JournalId id) throws IOException {
        if (!store.exists(id.fileName())) {
            return JournalIndex.damaged("the file is missing");
        }
        try (LogFile file = store.open(id.fileName(), FileStore.OpenMode.READ)) {
            return JournalIndex.read(id, file::read, file.sizeBytes());
        }
    }

    /** Returns the file name of a journal that a partition's directory relies on, and that this log directory lacks. */
    public Optional<String> firstMissingFor(String partition) throws IOException {
        for (JournalId id : namedIn(partition)) {
            if (!store.exists(id.fileName())) {
                return Optional.of(id.fileName());
            }
        }
        return Optional.empty();
    }

    /** Copies the journals that a partition's directory relies on from the log directory that it was moved from, durably. */
    public void copyFor(String partition, FileStore source) throws IOException {
        for (JournalId id : namedIn(partition)) {
            if (!store.exists(id.fileName()) && source.exists(id.fileName())) {
                AtomicFileIo.copy(source, store, id.fileName());
                former.add(id);
            }
        }
    }

    /** Deletes the journals of former processes that none of these partition directories relies on. */
    public void deleteFormer(List<String> partitions) throws IOException {
        synchronized (this) {
            read.clear();
        }
        Set<JournalId> needed = new HashSet<>();
        // A process may have died before its deletion of a mark, or of a whole partition, was durable.
        for (String partition : partitions) {
            try {
                needed.addAll(namedIn(partition));
                store.syncDirectory(partition);
            } catch (IOException failed) {
                if (DiskFault.of(failed) != DiskFault.FILE || store.exists(partition)) {
                    throw failed;
                }
            }
        }
        store.syncDirectory("");
        synchronized (this) {
            needed.addAll(kept);
        }
        for (JournalId id : former) {
            if (!needed.contains(id)) {
                store.delete(id.fileName());
            }
        }
    }

    /**
     * Protects the journals that a partition depends on. Must be called before its directory is renamed, so that a
     * running {@link #deleteFormer} misses no mark.
     */
    public synchronized void keepFor(String partition) throws IOException {
        try {
            kept.addAll(namedIn(partition));
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE) {
                throw failed;
            }
            kept.addAll(former);
        }
    }

    /** Closes and deletes this process's journal, unless one of these partition directories still relies on it. */
    public synchronized void closeCleanly(List<String> partitions) throws IOException {
        close();
        if (current != null && store.exists(current.id().fileName()) && !mayBeNamedIn(partitions, current.id())) {
            store.delete(current.id().fileName());
        }
    }

    private boolean mayBeNamedIn(List<String> partitions, JournalId id) throws IOException {
        try {
            for (String partition : partitions) {
                if (namedIn(partition).contains(id)) {
                    return true;
                }
            }
            return false;
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE) {
                throw failed;
            }
            return true;
        }
    }

    public synchronized void close() throws IOException {
        if (current != null) {
            current.close();
        }
    }

    private List<JournalId> namedIn(String partition) throws IOException {
        return JournaledSegmentMark.among(store.list(partition)).stream()
                .map(JournaledSegmentMark::journal)
                .toList();
    }
}
