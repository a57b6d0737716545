package io.lograft.broker.log;

import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.SegmentSummary;
import io.lograft.model.EpochStart;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the folder of a closed log says, apart from the content of its segments. It describes the folder as it will be
 * once any interrupted swap, deletion or start-over is finished.
 *
 * @param hasLeftovers true if an interrupted operation has left files behind
 * @param startOverOffset present if the log was being emptied, to restart at this offset
 * @param truncationPoint the checkpoints count only up to this offset
 * @param isTruncationPointDamaged true if the truncation point is 0 only because its file is damaged
 * @param segments the base offsets of the segment files, ascending
 * @param deletedBelow the segments below this offset were deleted on purpose; -1 if nothing says so
 * @param snapshots the offsets of the producer snapshots
 * @param summaries the intact summaries in these snapshots
 * @param history empty if {@code leader-epoch-checkpoint} is missing or damaged
 * @param epochMarks ascending; see {@link EpochMarkFiles}
 * @param damage the damage that was known before; empty if its file is damaged itself
 */
public record SideFiles(
        boolean hasLeftovers,
        OptionalLong startOverOffset,
        OptionalLong truncationPoint,
        boolean isTruncationPointDamaged,
        List<Long> segments,
        long deletedBelow,
        NavigableSet<Long> snapshots,
        NavigableMap<Long, SegmentSummary> summaries,
        Optional<EpochHistory> history,
        List<EpochStart> epochMarks,
        Optional<KnownDamage> damage) {}
