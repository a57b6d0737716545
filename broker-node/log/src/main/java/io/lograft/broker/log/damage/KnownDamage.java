package io.lograft.broker.log.damage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Everything that is known about the damage of one log. Immutable.
 *
 * @param ranges the unreadable ranges in the log's segments, ascending. Each lies in one segment
 * @param gaps the ranges that the producer states lack. They may be readable again
 * @param unavailable the ranges that the last repair has found in no other copy. A leader replicates these as {@link
 *     DamagePlaceholder}s. They are not stored, so every start searches again
 */
public record KnownDamage(List<DamagedRange> ranges, List<ProducerStateGap> gaps, List<DamagedRange> unavailable) {
    public static final KnownDamage NONE = new KnownDamage(List.of(), List.of(), List.of());

    private static final String RANGE = "range";
    private static final String GAP = "gap";

    public boolean isEmpty() {
        return ranges.isEmpty() && gaps.isEmpty();
    }

    /** Returns the ranges as readers meet them: from the log start on, and joined across segments. */
    public List<DamagedRange> from(long logStartOffset) {
        // Metrics and findings ask every replica, and hardly any has damage.
        return ranges.isEmpty() ? List.of() : DamagedRange.merged(within(ranges, logStartOffset, Long.MAX_VALUE));
    }

    /** Returns the first offset that is unreadable or whose transaction's outcome is unknown; Long.MAX_VALUE for none. */
    public long firstDoubtfulOffset() {
        return LongStream.concat(
                        ranges.stream().mapToLong(DamagedRange::startOffset),
                        gaps.stream().mapToLong(ProducerStateGap::doubtfulFrom))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the first gap that is at least partly readable again, so that the log must be replayed from there. */
    public Optional<ProducerStateGap> firstFilledGap() {
        List<DamagedRange> unreadable = DamagedRange.merged(ranges);
        return gaps.stream()
                .filter(gap -> unreadable.stream().noneMatch(range -> range.contains(gap.range())))
                .min(Comparator.comparingLong(gap -> gap.range().startOffset()));
    }

    public boolean holdsWrites() {
        return !gaps.isEmpty() && gaps.stream().anyMatch(ProducerStateGap::holdsWrites);
    }

    /** Returns the rest of the range at this offset, if no other copy has it. */
    public Optional<DamagedRange> unavailableFrom(long offset) {
        for (DamagedRange searched : unavailable) {
            if (searched.contains(offset)) {
                return ranges.stream()
                        .filter(range -> range.contains(offset))
                        .findFirst()
                        .flatMap(range -> range.within(offset, searched.endOffset()));
            }
        }
        return Optional.empty();
    }

    // ---- changes

    /** Takes the ranges that the segments have now, and drops everything about offsets that have left the log. */
    public KnownDamage updated(List<DamagedRange> current, long logStartOffset, long logEndOffset) {
        List<ProducerStateGap> left = gaps.stream()
                .filter(gap -> gap.range().endOffset() > logStartOffset)
                .flatMap(gap -> gap.range().within(0, logEndOffset).stream()
                        .map(range -> new ProducerStateGap(range, gap.doubtfulFrom(), gap.holdsWrites())))
                .toList();
        List<DamagedRange> stillDamaged = current.stream()
                .flatMap(range -> within(unavailable, range.startOffset(), range.endOffset()).stream())
                .toList();
        return new KnownDamage(current, left, stillDamaged);
    }

    /** Adds gaps. One that overlaps a gap for which writes were resumed does not hold them again. */
    public KnownDamage withGaps(List<ProducerStateGap> found) {
        return withGapsReplaced(Long.MAX_VALUE, found);
    }

    /** Replaces the gaps that end above this offset with those that a replay from there has found. */
    public KnownDamage withGapsReplaced(long fromOffset, List<ProducerStateGap> found) {
        Stream<ProducerStateGap> kept = gaps.stream().filter(gap -> gap.range().endOffset() <= fromOffset);
        Stream<ProducerStateGap> added =
                found.stream().map(gap -> wereWritesResumed(gap.range()) ? gap.withWritesResumed() : gap);
        return new KnownDamage(ranges, Stream.concat(kept, added).distinct().toList(), unavailable);
    }

    private boolean wereWritesResumed(DamagedRange range) {
        return gaps.stream().anyMatch(gap -> !gap.holdsWrites() && gap.range().overlaps(range));
    }

    public KnownDamage withWritesResumed() {
        return new KnownDamage(
                ranges, gaps.stream().map(ProducerStateGap::withWritesResumed).toList(), unavailable);
    }

    public KnownDamage withUnavailable(List<DamagedRange> searched) {
        return new KnownDamage(ranges, gaps, searched);
    }

    private static List<DamagedRange> within(List<DamagedRange> ranges, long from, long end) {
        return ranges.stream()
                .flatMap(range -> range.within(from, end).stream())
                .toList();
    }

    // ---- the file

    /** Returns the entries of the file {@code damaged-ranges}. */
    public List<String> lines() {
        return Stream.concat(
                        ranges.stream().map(range -> line(RANGE, range)),
                        gaps.stream()
                                .map(gap ->
                                        line(GAP, gap.range()) + " " + gap.doubtfulFrom() + " " + gap.holdsWrites()))
                .toList();
    }

    private static String line(String kind, DamagedRange range) {
        return kind + " " + range.startOffset() + " " + range.endOffset();
    }

    /** Parses the output of {@link #lines}. Returns empty if it is malformed. */
    public static Optional<KnownDamage> parse(List<String> lines) {
        List<DamagedRange> ranges = new ArrayList<>();
        List<ProducerStateGap> gaps = new ArrayList<>();
        try {
            for (String line : lines) {
                String[] fields = line.split(" ", -1);
                long start = Long.parseLong(fields[1]);
                long end = Long.parseLong(fields[2]);
                if (start >= end) {
                    return Optional.empty();
                }
                if (fields[0].equals(GAP)) {
                    gaps.add(new ProducerStateGap(
                            new DamagedRange(start, end), Long.parseLong(fields[3]), Boolean.parseBoolean(fields[4])));
                } else {
                    ranges.add(new DamagedRange(start, end));
                }
            }
        } catch (NumberFormatException | IndexOutOfBoundsException malformed) {
            return Optional.empty();
        }
        return Optional.of(new KnownDamage(List.copyOf(ranges), List.copyOf(gaps), List.of()));
    }
}
