package io.lograft.broker.log.state;

import io.lograft.model.EpochStart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A log's leader epochs with their start offsets, like Kafka's leader epoch cache. It is ascending, and has only epochs
 * with records. Immutable.
 */
public final class EpochHistory {
    public static final EpochHistory EMPTY = new EpochHistory(List.of());

    private static final Comparator<EpochStart> BY_OFFSET = Comparator.comparingLong(EpochStart::startOffset);

    private final List<EpochStart> starts;

    private EpochHistory(List<EpochStart> starts) {
        this.starts = starts;
    }

    /** Parses the lines of a checkpoint file. Returns empty if they are not ascending pairs of numbers. */
    public static Optional<EpochHistory> parse(List<String> lines) {
        List<EpochStart> starts = new ArrayList<>();
        for (String line : lines) {
            String[] fields = line.split(" ", -1);
            if (fields.length != 2) {
                return Optional.empty();
            }
            try {
                EpochStart start = new EpochStart(Integer.parseInt(fields[0]), Long.parseLong(fields[1]));
                if (!starts.isEmpty() && !follows(starts.getLast(), start)) {
                    return Optional.empty();
                }
                starts.add(start);
            } catch (NumberFormatException notANumber) {
                return Optional.empty();
            }
        }
        return Optional.of(new EpochHistory(List.copyOf(starts)));
    }

    private static boolean follows(EpochStart last, EpochStart next) {
        return next.epoch() > last.epoch() && next.startOffset() > last.startOffset();
    }

    public List<String> lines() {
        return starts.stream().map(s -> s.epoch() + " " + s.startOffset()).toList();
    }

    public List<EpochStart> starts() {
        return starts;
    }

    /** Epoch of the last record, -1 if there is none. */
    public int lastEpoch() {
        return starts.isEmpty() ? -1 : starts.getLast().epoch();
    }

    /** Epoch of the record at this offset, which is in the log; -1 below the first. */
    public int epochAt(long offset) {
        // Reads and compactions ask for each batch, and a compacted log keeps the epochs of all its leaders.
        int found = Collections.binarySearch(starts, new EpochStart(0, offset), BY_OFFSET);
        int at = found >= 0 ? found : -found - 2;
        return at < 0 ? -1 : starts.get(at).epoch();
    }

    /** Returns true if this history begins with all entries of {@code earlier}. It may have later epochs too. */
    public boolean continues(EpochHistory earlier) {
        return starts.size() >= earlier.starts.size()
                && starts.subList(0, earlier.starts.size()).equals(earlier.starts);
    }

    /** Returns the history after a record of this epoch is appended at this offset. */
    public EpochHistory appended(int epoch, long offset) {
        if (epoch == lastEpoch()) {
            return this;
        }
        if (epoch < lastEpoch()) {
            throw new IllegalStateException("epoch " + epoch + " at offset " + offset + " follows " + lastEpoch());
        }
        return plus(new EpochStart(epoch, offset));
    }

    /** Returns the history after a truncation to this offset. */
    public EpochHistory truncatedTo(long endOffset) {
        int kept = starts.size();
        while (kept > 0 && starts.get(kept - 1).startOffset() >= endOffset) {
            kept--;
        }
        return kept == starts.size() ? this : new EpochHistory(List.copyOf(starts.subList(0, kept)));
    }

    /** Returns the history after the log start has moved to {@code startOffset}. {@code endOffset} is the log end. */
    public EpochHistory startingAt(long startOffset, long endOffset) {
        if (starts.isEmpty() || starts.getFirst().startOffset() >= startOffset) {
            return this;
        }
        if (startOffset >= endOffset) {
            return EMPTY;
        }
        List<EpochStart> kept = new ArrayList<>();
        for (int i = 0; i < starts.size(); i++) {
            long end = i + 1 < starts.size() ? starts.get(i + 1).startOffset() : endOffset;
            if (end > startOffset) {
                EpochStart start = starts.get(i);
                kept.add(new EpochStart(start.epoch(), Math.max(start.startOffset(), startOffset)));
            }
        }
        return new EpochHistory(List.copyOf(kept));
    }

    private EpochHistory plus(EpochStart start) {
        List<EpochStart> longer = new ArrayList<>(starts.size() + 1);
        longer.addAll(starts);
        longer.add(start);
        return new EpochHistory(List.copyOf(longer));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EpochHistory history && starts.equals(history.starts);
    }

    @Override
    public int hashCode() {
        return starts.hashCode();
    }

    @Override
    public String toString() {
        return starts.toString();
    }
}
