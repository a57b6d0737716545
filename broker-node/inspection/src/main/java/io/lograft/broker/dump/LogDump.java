package io.lograft.broker.dump;

import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.log.io.ReadOnlyFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The entry point of {@code log dump}, the counterpart of {@code kafka-dump-log.sh}. It detects the type of a file or
 * directory, and dumps or verifies it.
 */
public final class LogDump {
    private final LogDumpOutput out;
    private final LogDumpOptions options;
    private final JournalDump journals;
    private final RecoveryPlanDump plans;
    private final List<DumpedFileType> otherTypes;

    private LogDump(LogDumpOutput out, List<DumpedFileType> otherTypes) {
        this.otherTypes = otherTypes;
        this.out = out;
        this.journals = new JournalDump(out);
        this.plans = new RecoveryPlanDump(out);
        this.options = out.options();
    }

    /**
     * Returns the number of problems found. A dump whose output has ended stops, and reports none.
     *
     * @param otherTypes the types of files that the options add
     * @param topics the internal topics that the options decode
     */
    public static long run(
            LogDumpOptions options, List<DumpedFileType> otherTypes, List<DumpedTopic> topics, PrintStream stream)
            throws IOException {
        LogDumpOutput out = new LogDumpOutput(options, topics, stream);
        try {
            new LogDump(out, otherTypes).dump(options.path());
            out.summary();
        } catch (LogDumpOutput.OutputEndedException e) {
            return 0; // The stream's owner knows whether that is an error.
        }
        stream.flush();
        return out.problems();
    }

    private void dump(String path) throws IOException {
        ReadOnlyFiles.checkReachable(path);
        if (ReadOnlyFiles.isDirectory(path)) {
            directory(path);
        } else {
            file(path);
        }
    }

    private void directory(String path) throws IOException {
        List<String> names = ReadOnlyFiles.list(path).orElse(List.of());
        if (MetadataDirectoryDump.isMetadata(path)) {
            new MetadataDirectoryDump(out).dump(path);
        } else if (names.stream().anyMatch(name -> otherTypeOf(name).isPresent())) {
            for (String name : names) {
                dumpOtherType(path + "/" + name);
            }
        } else if (isPartition(names)) {
            partition(path);
        } else if (isLogDirectory(names)) {
            logDirectory(path, names);
        } else {
            throw new IOException(
                    path + " is neither a partition's directory, nor a log directory, nor a metadata directory");
        }
    }

    private void partition(String path) throws IOException {
        PartitionDump.dump(out, journals, path);
        plans.dump(path);
    }

    private static boolean isPartition(List<String> names) {
        return names.contains(LogDumpFileNames.PARTITION_METADATA)
                || !LogDumpFileNames.offsets(names, LogDumpFileNames.LOG).isEmpty();
    }

    private static boolean isLogDirectory(List<String> names) {
        return names.contains(LogDumpFileNames.META)
                || names.contains(LogDumpFileNames.RECOVERY_POINTS)
                || names.stream().anyMatch(LogDumpFileNames::isPartition);
    }

    /** The files of a log directory, then its partitions; directories that wait for deletion are only named. */
    private void logDirectory(String path, List<String> names) throws IOException {
        for (String name : names) {
            String child = path + "/" + name;
            if (!ReadOnlyFiles.isDirectory(child)
                    && !AuxiliaryLogFileDump.dump(out, child)
                    && !journals.dump(child)
                    && !isOurs(name)) {
                out.notice(child, -1, -1, "not a file of a log directory");
            }
        }
        for (String name : names) {
            String child = path + "/" + name;
            if (!ReadOnlyFiles.isDirectory(child)) {
                continue;
            }
            if (LogDumpFileNames.isPartition(name)) {
                partition(child);
            } else if (name.matches(".*-(new|delete|future|copying|stray)")) {
                out.notice(child, -1, -1, "a partition that is being created, moved or deleted");
            } else if (name.endsWith("-kept")) {
                out.notice(child, -1, -1, "records that an unclean election or a repair has given up");
            } else if (name.endsWith("-removed")) {
                out.notice(child, -1, -1, "a removed replica that is kept while other replicas may need its records");
            } else if (name.endsWith("-damaged")) {
                out.notice(child, -1, -1, "a damaged log that is set aside until its replica is in sync");
            } else if (MetadataDirectoryDump.isMetadata(child)) {
                new MetadataDirectoryDump(out).dump(child);
            } else {
                out.notice(child, -1, -1, "not a directory of a partition");
            }
        }
    }

    /** Files without content to show. */
    private static boolean isOurs(String name) {
        return Set.of(
                                ".lock",
                                ".reserve",
                                ".security",
                                ".secured",
                                ".kafka-variables",
                                ".remote-storage",
                                "metadata-copy",
                                "metadata-copy.former",
                                "metadata-copy.refused",
                                "repaired-logs",
                                "restored-copy",
                                WriteBufferPool.MARKER,
                                "scrub-checkpoint")
                        .contains(name)
                || name.matches("(broker\\.out|audit\\.jsonl)(\\.[0-9])?")
                || name.endsWith(".tmp");
    }

    private void file(String path) throws IOException {
        String name = LogDumpFileNames.of(path);
        OptionalLong base = LogDumpFileNames.leadingOffset(name);
        if (AuxiliaryLogFileDump.dump(out, path) || journals.dump(path) || dumpOtherType(path)) {
            return;
        }
        if (MetadataDirectoryDump.isRaftLog(name)) {
            new MetadataDirectoryDump(out).dumpRaftLog(path);
        } else if (base.isPresent() && isIndex(name)) {
            index(path, name, base.getAsLong());
        } else if (base.isPresent()) {
            new PartitionDump(out, journals, LogDumpFileNames.parent(path)).dumpSegment(base.getAsLong(), name);
        } else {
            throw new IOException(path + " is not a known type of file");
        }
    }

    /** Returns false if no option knows the file. */
    private boolean dumpOtherType(String path) throws IOException {
        Optional<DumpedFileType> type = otherTypeOf(LogDumpFileNames.of(path));
        if (type.isPresent()) {
            type.get().dump(out, path);
        }
        return type.isPresent();
    }

    private Optional<DumpedFileType> otherTypeOf(String name) {
        return otherTypes.stream().filter(type -> type.matches(name)).findFirst();
    }

    private static boolean isIndex(String name) {
        return name.endsWith(LogDumpFileNames.OFFSET_INDEX) || name.endsWith(LogDumpFileNames.TIME_INDEX);
    }

    /** An index is checked against its segment, which is walked for that. */
    private void index(String path, String name, long base) throws IOException {
        String log = LogDumpFileNames.stem(name) + LogDumpFileNames.LOG;
        if (!options.isVerifying()) {
            IndexDump.dump(out, path, base);
        } else if (ReadOnlyFiles.exists(LogDumpFileNames.parent(path) + "/" + log)) {
            new PartitionDump(out, journals, LogDumpFileNames.parent(path)).dumpSegment(base, log);
        } else {
            throw new IOException(path + " cannot be checked without " + log + " beside it");
        }
    }
}
