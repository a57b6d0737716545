package io.lograft.broker.host.repair;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatchPolicy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/** One pass over a replica's damaged ranges, in which each damaged offset is offered to the sources in turn. */
final class RangeSearch {
    private static final long NO_REBUILD = -1;

    /** For each source, the offset below which it has nothing more. */
    private final SequencedMap<RepairSource, Long> usefulFrom = new LinkedHashMap<>();
    /** The sources that may have an unfilled range: they have not answered. */
    private final Set<RepairSource> doubtful;

    /** The offsets at which each source has batches that its compaction does not allow to take. */
    private final Map<RepairSource, List<DamagedRange>> compactedDifferently = new LinkedHashMap<>();

    private final List<DamagedRange> unfilled = new ArrayList<>();

    /** Everything below is filled, or was offered to all sources. */
    private long offset;
    /** The end of the segment that has got batches and is not replaced yet. */
    private long rebuildEnd = NO_REBUILD;

    private boolean hasFailedRebuild;
    private boolean hasReplaced;

    RangeSearch(List<RepairSource> reachable, List<RepairSource> down) {
        reachable.forEach(source -> usefulFrom.put(source, 0L));
        doubtful = new LinkedHashSet<>(down);
    }

    /** Returns the next step, or empty at the end of the pass. */
    Optional<RepairStep> next(List<DamagedRange> ranges) {
        for (DamagedRange range : ranges) {
            offset = Math.max(offset, range.startOffset());
            while (offset < range.endOffset()) {
                if (isRebuilding() && offset >= rebuildEnd) {
                    return Optional.of(new RepairStep.ReplaceSegment());
                }
                Optional<RepairSource> source = usefulFrom.keySet().stream()
                        .filter(each -> usefulFrom.get(each) <= offset)
                        .findFirst();
                if (source.isPresent()) {
                    return Optional.of(
                            source.get() instanceof RepairSource.KeptCopies kept
                                    ? new RepairStep.ListKeptCopies(kept)
                                    : new RepairStep.Fill(offset, source.get()));
                }
                long end = usefulFrom.values().stream().reduce(range.endOffset(), Math::min);
                unfilled.add(new DamagedRange(offset, end));
                offset = end;
            }
        }
        return isRebuilding() ? Optional.of(new RepairStep.ReplaceSegment()) : Optional.empty();
    }

    void answered(RepairSource source, RepairBatchPolicy.Choice choice, long segmentEnd) {
        switch (choice) {
            case RepairBatchPolicy.Usable usable -> {
                Check.that(usable.nextOffset() > offset, "a source has filled no offset");
                offset = usable.nextOffset();
                rebuildEnd = segmentEnd;
            }
            case RepairBatchPolicy.Missing missing ->
                usefulFrom.put(source, Math.max(missing.nextOffset(), offset + 1));
            case RepairBatchPolicy.CompactedDifferently other -> {
                usefulFrom.put(source, Math.max(other.nextOffset(), offset + 1));
                compactedDifferently
                        .computeIfAbsent(source, absent -> new ArrayList<>())
                        .add(new DamagedRange(offset, usefulFrom.get(source)));
            }
        }
    }

    void listed(RepairSource.KeptCopies source, List<RepairSource.KeptCopy> copies) {
        usefulFrom.remove(source);
        copies.forEach(copy -> usefulFrom.put(copy, 0L));
    }

    void unanswered(RepairSource source) {
        usefulFrom.put(source, Long.MAX_VALUE);
        doubtful.add(source);
    }

    void replaced() {
        rebuildEnd = NO_REBUILD;
        hasReplaced = true;
    }

    /** Skips the rest of a segment that cannot be rebuilt now. Its ranges do not count as unavailable. */
    void rebuildFailed(long segmentEnd) {
        rebuildEnd = NO_REBUILD;
        offset = Math.max(offset, segmentEnd);
        hasFailedRebuild = true;
    }

    boolean isRebuilding() {
        return rebuildEnd != NO_REBUILD;
    }

    boolean hasReplaced() {
        return hasReplaced;
    }

    /** Returns true if a source had batches that could not be put into this log. */
    boolean hasUnusableCopy() {
        return hasFailedRebuild || !compactedDifferently.isEmpty();
    }

    List<RepairSource> doubtful() {
        return List.copyOf(doubtful);
    }

    /** Returns true if a segment could not be rebuilt, so that any source may have its ranges. */
    boolean hasFailedRebuild() {
        return hasFailedRebuild;
    }

    /** Returns the sources that have batches of this range, but are compacted too differently. */
    List<RepairSource> compactedDifferently(DamagedRange range) {
        return compactedDifferently.keySet().stream()
                .filter(source -> compactedDifferently.get(source).stream().anyMatch(range::overlaps))
                .toList();
    }

    List<DamagedRange> unfilled() {
        return DamagedRange.merged(unfilled);
    }
}
