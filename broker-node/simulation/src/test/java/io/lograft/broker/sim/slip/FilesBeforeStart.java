package io.lograft.broker.sim.slip;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.broker.sim.SimDisk;
import io.lograft.broker.sim.SimMachine;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The logs and journals on all disks before a wrong start, with which the files after it are compared. */
final class FilesBeforeStart {
    /** A power cut may leave torn batches, so the records are recognized by their values. */
    private static final Pattern VALUE = Pattern.compile("record \\d+;");

    private record Log(SimDisk disk, LogFolder folder, PartitionId id, Set<String> values, Set<String> journals) {}

    private final List<SimDisk> disks;
    private final List<Log> logs;

    /** The contents of the journals on each disk, by their names. */
    private final List<Map<String, ByteBuffer>> journals = new ArrayList<>();

    FilesBeforeStart(List<SimMachine> machines) throws IOException {
        disks = machines.stream()
                .flatMap(machine -> machine.storage().disks().stream())
                .toList();
        logs = readLogs();
        for (SimDisk disk : disks) {
            journals.add(readJournals(disk.files()));
        }
    }

    /**
     * Requires that each log of these partitions is still on its disk with its acknowledged records, and that the journals
     * are unchanged on which such a log still relies.
     */
    void requireKept(Predicate<PartitionId> isUnconfirmed, Set<String> acknowledged) throws IOException {
        List<Log> now = readLogs();
        for (Log before :
                logs.stream().filter(log -> isUnconfirmed.test(log.id())).toList()) {
            Set<String> needed = new TreeSet<>(before.values());
            needed.retainAll(acknowledged);
            Log after = now.stream()
                    .filter(log -> log.disk() == before.disk() && log.id().equals(before.id()))
                    .filter(log -> log.values().containsAll(needed))
                    .findFirst()
                    .orElseThrow(() -> broken(before, "is gone, or has lost records"));
            for (String journal : after.journals()) {
                requireUnchanged(journal, before);
            }
        }
    }

    private void requireUnchanged(String journal, Log user) throws IOException {
        for (int disk = 0; disk < disks.size(); disk++) {
            ByteBuffer before = journals.get(disk).get(journal);
            if (before != null
                    && !before.equals(readJournals(disks.get(disk).files()).get(journal))) {
                throw broken(user, "has lost its journal " + journal + " on " + disks.get(disk));
            }
        }
    }

    /** Requires that no log was created, renamed or removed, and that none has a record but these. */
    void requireSameLogs(Set<String> written) throws IOException {
        List<Log> now = readLogs();
        if (!namesOf(now).equals(namesOf(logs))) {
            throw Invariant.UNCONFIRMED_START_CHANGES_NOTHING.broken(
                    "the logs were " + namesOf(logs) + ", and are " + namesOf(now));
        }
        for (Log log : now) {
            if (!written.containsAll(log.values())) {
                throw broken(log, "has new records");
            }
        }
    }

    private static List<String> namesOf(List<Log> some) {
        return some.stream()
                .map(log -> log.folder().name() + " of " + log.id() + " on " + log.disk())
                .sorted()
                .toList();
    }

    private static RuntimeException broken(Log log, String what) {
        return Invariant.UNCONFIRMED_START_CHANGES_NOTHING.broken(
                log.folder().name() + " on " + log.disk() + " " + what);
    }

    private List<Log> readLogs() throws IOException {
        List<Log> found = new ArrayList<>();
        for (SimDisk disk : disks) {
            for (LogFolder folder : LogFolder.list(disk.files(), any -> true)) {
                Optional<LogFolderFiles.Owner> owner = new LogFolderFiles(disk.files(), folder.name()).readOwner();
                if (owner.isPresent()) {
                    found.add(readLog(disk, folder, owner.get()));
                }
            }
        }
        return found;
    }

    private static Log readLog(SimDisk disk, LogFolder folder, LogFolderFiles.Owner owner) throws IOException {
        List<String> files = disk.files().list(folder.name());
        Set<String> values = new TreeSet<>();
        for (String file : files.stream().filter(name -> name.endsWith(".log")).toList()) {
            byte[] segment = AtomicFileIo.read(disk.files(), folder.name() + "/" + file);
            VALUE.matcher(new String(segment, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(MatchResult::group)
                    .forEach(values::add);
        }
        return new Log(
                disk,
                folder,
                new PartitionId(
                        owner.topic(),
                        owner.partition().orElse(folder.partition().partition())),
                values,
                JournaledSegmentMark.among(files).stream()
                        .map(mark -> mark.journal().fileName())
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    private static Map<String, ByteBuffer> readJournals(FileStore files) throws IOException {
        Map<String, ByteBuffer> found = new TreeMap<>();
        for (String name : files.list("")) {
            if (name.endsWith(".journal")) {
                found.put(name, ByteBuffer.wrap(AtomicFileIo.read(files, name)));
            }
        }
        return found;
    }
}
