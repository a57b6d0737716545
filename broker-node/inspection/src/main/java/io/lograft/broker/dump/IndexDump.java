package io.lograft.broker.dump;

import io.lograft.broker.dump.format.LogDumpEntry;
import java.io.IOException;
import java.util.Optional;

/** Prints the entries of a segment's index file, for {@code log dump}. Stateless. */
final class IndexDump {
    private record OffsetEntry(long entry, long offset, long position) {}

    private record TimeEntry(long entry, long timestampMs, long offset) {}

    private IndexDump() {}

    static void dump(LogDumpOutput out, String path, long base) throws IOException {
        boolean isTimes = path.endsWith(LogDumpFileNames.TIME_INDEX);
        int entryBytes = isTimes ? IndexCursor.TIME_ENTRY_BYTES : IndexCursor.OFFSET_ENTRY_BYTES;
        Optional<IndexCursor> opened = IndexCursor.open(path, entryBytes);
        if (opened.isEmpty()) {
            out.notice(path, -1, base, "the index is missing");
            return;
        }
        try (IndexCursor entries = opened.get()) {
            out.file(path, isTimes ? "time-index" : "offset-index", entries.sizeBytes());
            if (entries.surplusBytes() != 0) {
                out.problem(
                        path,
                        entries.sizeBytes() - entries.surplusBytes(),
                        -1,
                        "the file has " + entries.sizeBytes() + " bytes, not a multiple of " + entryBytes);
            }
            while (entries.next()) {
                long offset = base + (isTimes ? entries.value() : entries.key());
                if (out.options().isInRange(offset, offset)) {
                    out.content(isTimes ? timeEntry(entries, offset) : offsetEntry(entries, offset));
                }
            }
        }
    }

    private static LogDumpEntry offsetEntry(IndexCursor entry, long offset) {
        long position = Integer.toUnsignedLong(entry.value());
        return new LogDumpEntry("offset-index-entry", new OffsetEntry(entry.index(), offset, position));
    }

    private static LogDumpEntry timeEntry(IndexCursor entry, long offset) {
        return new LogDumpEntry("time-index-entry", new TimeEntry(entry.index(), entry.key(), offset));
    }
}
