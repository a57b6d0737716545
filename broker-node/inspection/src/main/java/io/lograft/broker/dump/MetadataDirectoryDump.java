package io.lograft.broker.dump;

import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.metadata.ratis.RaftLogAndStoreReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Prints and verifies the metadata directory of a quorum voter, for {@code log dump}. It reads the Raft log with the
 * reader of Ratis (the Raft library), and opens the RocksDB metadata store and its checkpoints read-only. The command's
 * offset range selects Raft log indexes. The voter may be writing to the directory at the same time.
 */
final class MetadataDirectoryDump {
    private static final int ATTEMPTS = 3;

    private record Entry(long term, long index, String entry, String type, String text) {}

    private final LogDumpOutput out;
    private final LogDumpOptions options;
    private long nextIndex = -1;

    MetadataDirectoryDump(LogDumpOutput out) {
        this.out = out;
        this.options = out.options();
    }

    /** Returns whether the path is a metadata directory, or one of its subdirectories that can be dumped alone. */
    static boolean isMetadata(String path) throws IOException {
        return RaftLogAndStoreReader.isStore(path) || !groups(path).isEmpty() || isGroup(path);
    }

    static boolean isRaftLog(String name) {
        return RaftLogAndStoreReader.isRaftLog(name);
    }

    private static boolean isGroup(String path) {
        return ReadOnlyFiles.exists(path + "/current/raft-meta");
    }

    private static List<String> groups(String path) throws IOException {
        List<String> groups = new ArrayList<>();
        for (String name : ReadOnlyFiles.list(path + "/raft").orElse(List.of())) {
            if (isGroup(path + "/raft/" + name)) {
                groups.add(path + "/raft/" + name);
            }
        }
        return groups;
    }

    void dump(String path) throws IOException {
        if (RaftLogAndStoreReader.isStore(path)) {
            store(path);
            return;
        }
        if (isGroup(path)) {
            group(path);
            return;
        }
        AuxiliaryLogFileDump.dump(out, path + "/" + LogDumpFileNames.META);
        for (String group : groups(path)) {
            group(group);
        }
        if (ReadOnlyFiles.isDirectory(path + "/store")) {
            store(path + "/store");
        }
    }

    private void group(String path) throws IOException {
        String current = path + "/current/";
        List<String> names = new ArrayList<>(ReadOnlyFiles.list(current).orElse(List.of()));
        names.removeIf(name -> !isRaftLog(name));
        names.sort(Comparator.comparingLong(RaftLogAndStoreReader::firstIndex));
        for (String name : names) {
            dumpRaftLog(current + name);
        }
        for (String name : ReadOnlyFiles.list(path + "/sm").orElse(List.of())) {
            if (name.startsWith("ckpt.")) {
                store(path + "/sm/" + name);
            }
        }
    }

    /** One file of the Raft log; entries have to follow each other, also from file to file. */
    void dumpRaftLog(String path) throws IOException {
        if (!ReadOnlyFiles.exists(path)) {
            out.notice(
                    path,
                    -1,
                    -1,
                    "the file vanished before it was read: it was closed and got another name, or purged");
            return;
        }
        out.file(path, "raft-log", -1);
        boolean isOpen = RaftLogAndStoreReader.isOpen(path);
        try {
            RaftLogAndStoreReader.readRaftLog(path, entry -> entry(path, entry));
        } catch (IOException e) {
            String text = "entries end before index " + nextIndex + ": " + e.getMessage();
            if (!ReadOnlyFiles.exists(path)) {
                out.notice(path, -1, nextIndex, "the file vanished while it was read");
            } else if (isOpen) {
                out.notice(path, -1, nextIndex, "torn tail of the file that is written: " + text);
            } else {
                out.problem(path, -1, nextIndex, text);
            }
        }
    }

    private void entry(String path, RaftLogAndStoreReader.RaftEntry entry) {
        if (nextIndex >= 0 && entry.index() != nextIndex) {
            out.problem(path, -1, entry.index(), "index " + entry.index() + " follows " + (nextIndex - 1));
        }
        nextIndex = entry.index() + 1;
        if (options.isInRange(entry.index(), entry.index())) {
            out.content("raft-entry", new Entry(entry.term(), entry.index(), entry.kind(), entry.type(), entry.text()));
        }
    }

    /** Dumps a store or a checkpoint. It retries, because the voter may delete RocksDB files during the read. */
    private void store(String path) throws IOException {
        for (int attempt = 1; ; attempt++) {
            List<RaftLogAndStoreReader.StoredRecord> records = new ArrayList<>();
            try {
                var position = RaftLogAndStoreReader.readStore(path, records::add);
                out.file(path, "metadata-store", -1);
                out.content("metadata-position", position);
                records.forEach(stored -> out.content("metadata-record", stored));
                return;
            } catch (IOException e) {
                if (!ReadOnlyFiles.isDirectory(path)) {
                    out.notice(path, -1, -1, "the directory vanished while it was read");
                    return;
                }
                if (attempt == ATTEMPTS) {
                    out.problem(path, -1, -1, e.getMessage());
                    return;
                }
            }
        }
    }
}
