package io.lograft.broker.console;

import io.lograft.model.OffsetGaps;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Plans one step of the web console's record search, which pages through a topic towards older or newer records. It
 * decides which offset range (window) to read in each partition, which matching records to keep, and where the next
 * step continues. Each partition gets an equal share of the requested number of matches. A partition's search position
 * lies between two offsets, so steps in one direction neither skip nor repeat a record.
 *
 * <p>A log can only be read forwards. So a step towards older records reads a window that ends at the search position,
 * and keeps the last matches in that window. These are known only at the window's end, so a partly read window is
 * discarded.
 *
 * <p>Does no I/O. Not thread-safe.
 */
final class RecordSearchWindows<T> {
    private static final int GROWTH_MAX = 16;
    private static final long SPAN_MAX = 1L << 40;

    enum Direction {
        OLDER,
        NEWER
    }

    /** A partition's offsets from {@code start} (inclusive) to {@code end} (exclusive), and the cursor within them. */
    record Range(long start, long cursor, long end, OffsetGaps gaps) {

        Range {
            start = Math.min(start, end);
            cursor = Math.clamp(cursor, start, end);
        }

        long size(Direction direction) {
            return direction == Direction.OLDER ? gaps.countBetween(start, cursor) : gaps.countBetween(cursor, end);
        }
    }

    private record Hit<T>(long offset, T shown) {}

    private final class Window {
        final long from;
        final long until;
        final Deque<Hit<T>> hits = new ArrayDeque<>();
        long position;
        boolean hasDropped;

        Window(long from, long until) {
            this.from = from;
            this.until = until;
            this.position = from;
        }

        boolean isClosed() {
            return position >= until || (direction == Direction.NEWER && hits.size() == share);
        }

        boolean counts() {
            return direction == Direction.NEWER || isClosed();
        }

        long cursor() {
            if (direction == Direction.NEWER) {
                return position;
            }
            return !isClosed() ? until : hasDropped ? hits.getFirst().offset() : from;
        }
    }

    private final Direction direction;
    private final Map<Integer, Range> ranges;
    private final int wanted;
    private final int share;
    private final long span;
    private final Map<Integer, Window> windows = new TreeMap<>();
    private int openCount;
    private int heldCount;
    private int keptCount;

    /** {@code span} is the width of windows towards older records: 0 at first, and then {@link #nextSpan}. */
    RecordSearchWindows(Direction direction, Map<Integer, Range> ranges, int wanted, long span) {
        this.direction = direction;
        this.ranges = ranges;
        this.wanted = wanted;
        openCount = (int) ranges.values().stream()
                .filter(range -> range.size(direction) > 0)
                .count();
        share = Math.max(1, wanted / Math.max(1, openCount));
        this.span = span > 0 ? Math.min(span, SPAN_MAX) : share;
        ranges.forEach((partition, range) -> {
            if (range.size(direction) > 0) {
                windows.put(
                        partition,
                        direction == Direction.NEWER
                                ? new Window(range.cursor(), range.end())
                                : new Window(
                                        Math.max(range.start(), range.gaps().before(range.cursor(), this.span)),
                                        range.cursor()));
            }
        });
    }

    /** The partitions that are still to be read, with their next offsets. */
    Map<Integer, Long> unread() {
        Map<Integer, Long> unread = new TreeMap<>();
        windows.forEach((partition, window) -> {
            if (!window.isClosed()) {
                unread.put(partition, window.position);
            }
        });
        return unread;
    }

    boolean includes(int partition, long offset) {
        Window window = windows.get(partition);
        return !window.isClosed() && offset < window.until;
    }

    /** Adds a matching record, which must be {@link #includes included}. */
    void add(int partition, long offset, T shown) {
        Window window = windows.get(partition);
        window.hits.addLast(new Hit<>(offset, shown));
        if (window.hits.size() > share) {
            window.hits.removeFirst();
            window.hasDropped = true;
        } else {
            heldCount++;
            keptCount += direction == Direction.NEWER ? 1 : 0;
        }
        advance(window, offset + 1);
    }

    /** Notes that all offsets before the position were read. Returns true if the partition needs no more reading. */
    boolean move(int partition, long position) {
        Window window = windows.get(partition);
        if (!window.isClosed()) {
            advance(window, position);
        }
        return window.isClosed();
    }

    private void advance(Window window, long position) {
        window.position = Math.clamp(position, window.position, window.until);
        if (window.isClosed()) {
            openCount--;
            keptCount += direction == Direction.OLDER ? window.hits.size() : 0;
        }
    }

    /**
     * Returns whether the step has read enough. Hits in unfinished windows have a separate limit, because there may be
     * more partitions than wanted hits.
     */
    boolean isDone() {
        return openCount == 0 || keptCount >= wanted || heldCount > 2 * wanted;
    }

    List<T> hits() {
        return windows.values().stream()
                .filter(Window::counts)
                .flatMap(window -> window.hits.stream())
                .map(Hit::shown)
                .toList();
    }

    Map<Integer, Range> before() {
        return ranges;
    }

    /** Returns the ranges with the cursors for the next step. */
    Map<Integer, Range> after() {
        Map<Integer, Range> after = new TreeMap<>(ranges);
        windows.forEach((partition, window) -> after.computeIfPresent(
                partition, (same, range) -> new Range(range.start(), window.cursor(), range.end(), range.gaps())));
        return after;
    }

    /**
     * Returns the next window width, aiming at half of a step's time and byte limits. This step used the given fraction
     * of them.
     */
    long nextSpan(double usedPart) {
        if (openCount > 0 && keptCount < wanted) {
            return Math.max(1, span / 4);
        }
        boolean isDense = windows.values().stream().allMatch(window -> window.hits.size() == share);
        return isDense ? span : Math.min(SPAN_MAX, Math.round(span * Math.clamp(0.5 / usedPart, 1, GROWTH_MAX)));
    }
}
