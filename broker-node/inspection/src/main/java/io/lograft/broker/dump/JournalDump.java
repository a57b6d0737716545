package io.lograft.broker.dump;

import io.lograft.broker.dump.format.LogDumpEntry;
import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.broker.log.io.ReadOnlyFiles.ReadOnlyFile;
import io.lograft.broker.log.journal.JournalContents;
import io.lograft.broker.log.journal.JournalEntry;
import io.lograft.broker.log.journal.JournalId;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prints or verifies the write-ahead journals of log directories for {@code log dump}. It also handles the mark files,
 * which record that a partition relies on a journal. An instance serves one run of the command.
 */
final class JournalDump {
    private static final int ATTEMPTS = 10;

    private record MarkFields(String journal, long mark, long segmentBaseOffset) {}

    private record BlockFields(long position, long sequence, long neededFrom, int entries) {}

    private record EntryFields(
            String topicId,
            int partition,
            long mark,
            long baseOffset,
            long nextOffset,
            int segmentPosition,
            int sizeBytes) {}

    /**
     * The offset ranges that a write-ahead journal holds for its partitions, and the journal's damage, if any.
     *
     * @param ranges the offsets of the journal's entries, by the mark (a number) that ties them to a partition's log
     */
    private record Summary(Map<Long, Range> ranges, Optional<String> damage) {}

    /** The offsets that a partition's segments may lack after a power cut, because a journal has them. */
    record Range(long fromOffset, long nextOffset) {
        static final Range NONE = new Range(Long.MAX_VALUE, -1);

        Range with(Range other) {
            return new Range(Math.min(fromOffset, other.fromOffset), Math.max(nextOffset, other.nextOffset));
        }
    }

    private final LogDumpOutput out;
    /** The cached summaries, by journal path. */
    private final Map<String, Summary> summaries = new HashMap<>();

    JournalDump(LogDumpOutput out) {
        this.out = out;
    }

    /** Dumps a journal or a mark. Returns false if the file's name is that of neither. */
    boolean dump(String path) throws IOException {
        Optional<JournalId> journal = JournalId.ofFile(LogDumpFileNames.of(path));
        Optional<JournaledSegmentMark> mark = JournaledSegmentMark.parse(LogDumpFileNames.of(path));
        if (journal.isPresent()) {
            journal(path, journal.get());
        }
        if (mark.isPresent()) {
            mark(path, mark.get());
        }
        return journal.isPresent() || mark.isPresent();
    }

    private void mark(String path, JournaledSegmentMark mark) throws IOException {
        out.file(path, "journal-mark", 0);
        out.content(new LogDumpEntry(
                "journal-mark", new MarkFields(mark.journal().toString(), mark.number(), mark.segmentBase())));
        String partition = LogDumpFileNames.parent(path);
        String reliance = "the partition relies on " + mark.journal().fileName();
        if (ReadOnlyFiles.exists(journalOf(partition, mark))) {
            summaryOf(partition, mark)
                    .damage()
                    .ifPresent(damage -> out.problem(path, -1, -1, reliance + ", which is damaged: " + damage));
        } else {
            out.problem(path, -1, -1, reliance + ", which is not in its log directory");
        }
    }

    private static String journalOf(String partition, JournaledSegmentMark mark) {
        return LogDumpFileNames.parent(partition) + "/" + mark.journal().fileName();
    }

    private void journal(String path, JournalId id) throws IOException {
        Optional<ReadOnlyFile> opened = ReadOnlyFiles.open(path);
        if (opened.isEmpty()) {
            out.notice(path, -1, -1, "the file vanished before it was read");
            return;
        }
        try (ReadOnlyFile file = opened.get()) {
            out.file(path, "journal", file.sizeBytes());
            JournalContents contents = readStable(id, file);
            for (JournalContents.Block block : contents.blocks()) {
                Optional<List<JournalContents.Stored>> entries = contents.entriesOf(block, file::read);
                if (entries.isPresent()) {
                    block(file, block, entries.get());
                } else {
                    out.notice(path, block.position(), -1, "the broker has overwritten this block meanwhile");
                }
            }
            contents.damage().ifPresent(damage -> out.problem(path, -1, -1, damage));
        }
    }

    /** Reads a journal that a broker may be writing concurrently. Damage counts only if it is found twice in a row. */
    private static JournalContents readStable(JournalId id, ReadOnlyFile file) throws IOException {
        Optional<String> before = Optional.empty();
        for (int attempt = 1; ; attempt++) {
            JournalContents contents = JournalContents.read(id, file::read, file.sizeBytes());
            if (contents.damage().isEmpty() || contents.damage().equals(before) || attempt == ATTEMPTS) {
                return contents;
            }
            before = contents.damage();
        }
    }

    private void block(ReadOnlyFile file, JournalContents.Block block, List<JournalContents.Stored> entries)
            throws IOException {
        out.content(new LogDumpEntry(
                "journal-block",
                new BlockFields(
                        block.position(),
                        block.header().sequence(),
                        block.header().neededFrom(),
                        entries.size())));
        for (JournalContents.Stored stored : entries) {
            JournalEntry entry = stored.entry();
            out.content(new LogDumpEntry(
                    "journal-entry",
                    new EntryFields(
                            entry.partition().topic().toString(),
                            entry.partition().partition(),
                            entry.mark(),
                            stored.baseOffset(),
                            entry.nextOffset(),
                            entry.position(),
                            entry.sizeBytes())));
            if (out.options().showsRecords()) {
                SegmentDump.dumpBatches(out, file, stored.baseOffset(), stored.batchesPosition(), entry.sizeBytes());
            }
        }
    }

    Range rangeOf(String partition) throws IOException {
        Range range = Range.NONE;
        for (JournaledSegmentMark mark :
                JournaledSegmentMark.among(ReadOnlyFiles.list(partition).orElse(List.of()))) {
            range = range.with(summaryOf(partition, mark).ranges().getOrDefault(mark.number(), Range.NONE));
        }
        return range;
    }

    private Summary summaryOf(String partition, JournaledSegmentMark mark) throws IOException {
        String path = journalOf(partition, mark);
        if (!summaries.containsKey(path)) {
            summaries.put(path, summarize(path, mark.journal()));
        }
        return summaries.get(path);
    }

    private static Summary summarize(String path, JournalId id) throws IOException {
        Optional<ReadOnlyFile> opened = ReadOnlyFiles.open(path);
        if (opened.isEmpty()) {
            return new Summary(Map.of(), Optional.empty());
        }
        try (ReadOnlyFile file = opened.get()) {
            JournalContents contents = readStable(id, file);
            Map<Long, Range> ranges = new HashMap<>();
            for (JournalContents.Block block : contents.blocks()) {
                // The batches of a block that has been overwritten are durable in their segments.
                contents.entriesOf(block, file::read)
                        .orElse(List.of())
                        .forEach(stored -> ranges.merge(
                                stored.entry().mark(),
                                new Range(stored.baseOffset(), stored.entry().nextOffset()),
                                Range::with));
            }
            return new Summary(ranges, contents.damage());
        }
    }
}
