package io.lograft.broker.dump;

import io.lograft.broker.dump.format.LogDumpEntry;
import io.lograft.broker.log.io.ReadOnlyFiles;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Prints or verifies one partition's directory for {@code log dump}. It covers the segments in order, checking each
 * against its indexes, and the auxiliary files such as checkpoints.
 */
final class PartitionDump {
    private static final int ATTEMPTS = 10;

    private final LogDumpOutput out;
    private final LogDumpOptions options;
    private final PartitionDumpContext context;
    private final ConsistencyVerifier checks;
    private final JournalDump journals;
    private final JournalDump.Range journaled;
    private final String directory;

    PartitionDump(LogDumpOutput out, JournalDump journals, String directory) throws IOException {
        this.out = out;
        this.options = out.options();
        this.directory = directory;
        this.journaled = journals.rangeOf(directory);
        this.context = PartitionDumpContext.of(directory, options.isCompacted(), journaled.fromOffset());
        this.journals = journals;
        this.checks = new ConsistencyVerifier(out, context);
    }

    /**
     * Dumps or verifies the directory. A running broker can cause transient mismatches, so problems are reported only
     * if they recur while the file list is unchanged, or if every attempt finds some.
     */
    static void dump(LogDumpOutput out, JournalDump journals, String directory) throws IOException {
        List<LogDumpEntry> previous = List.of();
        for (int attempt = 1; ; attempt++) {
            Optional<List<String>> before = ReadOnlyFiles.list(directory);
            out.begin();
            new PartitionDump(out, journals, directory).dump(before);
            List<LogDumpEntry> problems = out.bufferedProblems();
            boolean isStill =
                    problems.equals(previous) && ReadOnlyFiles.list(directory).equals(before);
            if (problems.isEmpty() || isStill || attempt == ATTEMPTS) {
                out.commit();
                return;
            }
            out.rollBack();
            previous = problems;
        }
    }

    private void dump(Optional<List<String>> names) throws IOException {
        if (names.isEmpty()) {
            out.notice(
                    directory, -1, -1, "the directory vanished before it was read; the partition was deleted or moved");
            return;
        }
        for (String name : names.get()) {
            sideFile(name);
        }
        List<Long> bases = context.bases();
        SegmentDump segments = new SegmentDump(out, context, checks);
        for (int i = 0; i < bases.size(); i++) {
            long base = bases.get(i);
            long next = i + 1 < bases.size() ? bases.get(i + 1) : Long.MAX_VALUE;
            if (options.isInRange(base, Math.max(base, next - 1))) {
                segments.dump(directory + "/" + LogDumpFileNames.offsetName(base, LogDumpFileNames.LOG), base);
                if (!options.isVerifying()) {
                    indexes(base);
                }
            }
        }
        if (options.isVerifying() && !bases.isEmpty()) {
            checks.end(!options.hasRange());
            checkEnd();
        }
        noteJournal();
    }

    /** Only a check of all segments knows where they end. Any other dump says that the journal may have more. */
    private void noteJournal() {
        boolean isEndKnown = options.isVerifying() && !options.hasRange();
        long from = isEndKnown ? Math.max(checks.nextOffset(), journaled.fromOffset()) : journaled.fromOffset();
        if (from < journaled.nextOffset()) {
            String offsets = "offsets " + from + " to " + (journaled.nextOffset() - 1);
            out.notice(
                    directory,
                    -1,
                    from,
                    isEndKnown
                            ? offsets + " are only in the journal; the broker puts them back when it starts"
                            : offsets + " are in the journal, and the segments may lack them after a power cut");
        }
    }

    private void sideFile(String name) throws IOException {
        String path = directory + "/" + name;
        boolean isOfSegment = LogDumpFileNames.offset(name, LogDumpFileNames.LOG)
                        .isPresent()
                || LogDumpFileNames.offset(name, LogDumpFileNames.OFFSET_INDEX).isPresent()
                || LogDumpFileNames.offset(name, LogDumpFileNames.TIME_INDEX).isPresent();
        if (isOfSegment || (!AuxiliaryLogFileDump.dump(out, path) && !journals.dump(path) && !isLeftover(name))) {
            if (!isOfSegment) {
                out.notice(path, -1, -1, "not a file of a partition");
            }
            return;
        }
        boolean isSnapshot =
                LogDumpFileNames.offset(name, LogDumpFileNames.SNAPSHOT).isPresent();
        if (isSnapshot && options.isVerifying() && !options.hasRange()) {
            Optional<byte[]> content = ReadOnlyFiles.readWhole(path, TextFileReader.SIZE_BYTES_MAX);
            if (content.isPresent() && !checks.expectSnapshot(path, content.get())) {
                out.notice(path, -1, -1, "too many producers to be compared with the log; checked for itself only");
            }
        }
    }

    /**
     * Returns true, and prints a notice, if the file was left by a running or interrupted deletion, replacement or
     * compaction. The broker cleans such files up.
     */
    private boolean isLeftover(String name) {
        boolean isLeftover = name.matches(".*\\.(tmp|deleted|cleaned|replaced|swap)");
        // An epoch mark is named like a leftover, but stays.
        if (isLeftover && !name.endsWith(".epoch.tmp")) {
            out.notice(
                    directory + "/" + name,
                    -1,
                    -1,
                    "left by a deletion, replacement or compaction that is under way or" + " was interrupted");
        }
        return isLeftover;
    }

    private void indexes(long base) throws IOException {
        IndexDump.dump(out, directory + "/" + LogDumpFileNames.offsetName(base, LogDumpFileNames.OFFSET_INDEX), base);
        IndexDump.dump(out, directory + "/" + LogDumpFileNames.offsetName(base, LogDumpFileNames.TIME_INDEX), base);
    }

    /** Flushed records must still be there; a truncation meanwhile lowers that bound. */
    private void checkEnd() throws IOException {
        long end = checks.nextOffset();
        boolean isPartition = LogDumpFileNames.isPartition(LogDumpFileNames.of(directory));
        if (options.hasRange() || !isPartition || context.durableOffset() <= end) {
            return;
        }
        long durable = PartitionDumpContext.durableOffset(
                LogDumpFileNames.parent(directory), LogDumpFileNames.of(directory), directory);
        if (Math.min(durable, context.durableOffset()) > end) {
            out.problem(
                    directory,
                    -1,
                    end,
                    "the checkpoints say that all below offset " + context.durableOffset()
                            + " was flushed or committed, but the log ends at " + end);
        }
    }

    /** One segment alone, with its indexes, by the name of any of its files. */
    void dumpSegment(long base, String fileName) throws IOException {
        new SegmentDump(out, context, checks).dump(directory + "/" + fileName, base);
        if (options.isVerifying()) {
            checks.end(false);
        }
    }
}
