package io.lograft.cli.migration.files;

import io.lograft.broker.log.io.ReadOnlyFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Overlays a segment file with bytes from the write-ahead journal, which the file may lack after an unclean stop. Used
 * when importing a Lograft broker's log directory.
 */
public final class JournalSegmentOverlay {
    static final JournalSegmentOverlay NONE = new JournalSegmentOverlay(new TreeMap<>());

    record Range(ReadOnlyFiles.ReadOnlyFile journal, long journalPosition, int sizeBytes) {}

    /** The journal's byte ranges, by their position in the segment. */
    private final NavigableMap<Long, Range> ranges;

    JournalSegmentOverlay(NavigableMap<Long, Range> ranges) {
        this.ranges = ranges;
    }

    long sizeBytes(FileChannel segment) throws IOException {
        return Math.max(
                segment.size(),
                ranges.isEmpty()
                        ? 0
                        : ranges.lastKey() + ranges.lastEntry().getValue().sizeBytes());
    }

    /** Reads some bytes of the segment at a position. Returns their count, which is not positive if there are none. */
    int read(FileChannel segment, ByteBuffer target, long position) throws IOException {
        Map.Entry<Long, Range> last = ranges.floorEntry(position);
        long runEnd = last == null ? 0 : last.getKey() + last.getValue().sizeBytes();
        long end = position < runEnd ? runEnd : Objects.requireNonNullElse(ranges.higherKey(position), Long.MAX_VALUE);
        ByteBuffer part = target.slice(target.position(), (int) Math.min(target.remaining(), end - position));
        int count = position < runEnd
                ? last.getValue().journal().read(part, last.getValue().journalPosition() + position - last.getKey())
                : segment.read(part, position);
        target.position(target.position() + part.position());
        return count;
    }
}
