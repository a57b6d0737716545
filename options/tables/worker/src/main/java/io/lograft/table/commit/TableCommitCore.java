package io.lograft.table.commit;

import io.lograft.cli.table.IcebergExportParameters.Adoption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The state machine that ensures that a topic's records are committed to an Iceberg table exactly once. Records are
 * read, written and committed in rounds, and this class decides where each round starts reading and which offsets it
 * commits. Does no I/O. Owned by: the table's thread.
 *
 * <p>In each round, call {@link #begin}, then report read progress with {@link #reached} and log truncations with
 * {@link #diverged}, and finally call {@link #end}. The offsets are stored in the table with the rows, and each round
 * starts at the stored offsets. So this class need not learn whether a commit succeeded, was rejected, timed out, or
 * was confirmed and then lost.
 */
public final class TableCommitCore {
    /** How a round begins. */
    public sealed interface Start {}

    public record ReadFrom(Map<Integer, TableSourceOffset> marks) implements Start {}

    /** The round is blocked by a transient problem. */
    public record Wait(String reason) implements Start {}

    /** Continuing could lose or duplicate records, so an operator must decide. */
    public record Stop(String reason) implements Start {}

    private final boolean acceptsGaps;

    /**
     * The requested adoption. It is cleared once the table has this topic's origin, so that a worker does not take the
     * table back from another.
     */
    private Optional<Adoption> adoption;

    private IcebergCommittedOffsets stored;
    private TableSourceTopicId origin;
    private TableSourceTopicState topicAtStart;
    private TableCompactionCheck compaction;

    /** The round may have missed a tombstone, so it commits nothing, and the next one stops. */
    private boolean isOvertaken;

    private final Map<Integer, TableSourceOffset> marks = new TreeMap<>();
    private final List<String> notes = new ArrayList<>();

    /** The notes of partitions that have been read again from an earlier offset, but have not had a record since. */
    private final Map<Integer, String> divergences = new HashMap<>();

    public TableCommitCore(Optional<Adoption> adoption, boolean acceptsGaps) {
        this.adoption = adoption;
        this.acceptsGaps = acceptsGaps;
    }

    /** Starts a round, and discards the previous one's state. The position must be freshly loaded from the table. */
    public Start begin(IcebergCommittedOffsets position, TableSourceTopicState topic) {
        stored = position;
        origin = topic.origin();
        topicAtStart = topic;
        isOvertaken = false;
        marks.clear();
        notes.clear();
        divergences.clear();
        if (origin.equals(stored.origin())) {
            adoption = Optional.empty();
            marks.putAll(stored.marks());
        } else if (!adopt()) {
            return new Stop("the table was written from " + stored.origin() + ", but this is " + origin + "; "
                    + adviceOnAdoption());
        } else if (topic.offlinePartition().isPresent()) {
            return waitForLeader(topic);
        } else {
            restartLostPartitions(topic);
        }
        if (marks.isEmpty()) {
            return beginAtFirstRecords(topic);
        }
        if (marks.size() > topic.partitionCount()) {
            // A restore may bring a topic back without its newest partitions.
            return new Stop("the table has " + marks.size() + " partitions, but the topic has only "
                    + topic.partitionCount() + "; add the others to the topic");
        }
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            marks.putIfAbsent(partition, TableSourceOffset.at(0));
        }
        List<String> missing = skipDeletedRecords(topic);
        if (!missing.isEmpty() && !acceptsGaps) {
            return new Stop("the topic has deleted records that the table lacks: " + some(missing)
                    + "; --accept-gap continues without them");
        }
        missing.forEach(range -> notes.add("skipped " + range + ", which the topic had deleted"));
        compaction = new TableCompactionCheck(stored, marks, topic.compaction(), false);
        Optional<Stop> stop = checkCompaction(topic.compaction());
        return stop.isPresent() ? stop.get() : new ReadFrom(Map.copyOf(marks));
    }

    /** Notes what compaction has removed ahead of the table, unless the table must stop for it. */
    private Optional<Stop> checkCompaction(TableSourceCompaction now) {
        List<String> gaps = compaction.newGaps(now);
        boolean hasUpserts = stored.upsert().isPresent();
        if (hasUpserts && !gaps.isEmpty() && !acceptsGaps) {
            return Optional.of(new Stop("the table was behind for longer than delete.retention.ms, and compaction may"
                    + " have removed tombstones among " + some(gaps)
                    + ", so it may keep deleted rows; write a new table"
                    + " with --table or --to, or give --accept-gap to keep those rows"));
        }
        gaps.forEach(range -> notes.add("compaction may have removed " + (hasUpserts ? "tombstones" : "records")
                + " among " + range + " before the table had them"));
        return Optional.empty();
    }

    private static String some(List<String> ranges) {
        return ranges.stream().limit(3).collect(Collectors.joining(", ")) + (ranges.size() > 3 ? " and more" : "");
    }

    private boolean adopt() {
        Optional<Adoption> way =
                adoption.flatMap(requested -> requested == Adoption.AUTO ? inferredAdoption() : Optional.of(requested));
        if (way.equals(Optional.of(Adoption.OFFSETS))) {
            stored.marksIn(origin).ifPresentOrElse(marks::putAll, this::takeOffsetsOfCopy);
        }
        way.ifPresent(chosen -> notes.add("adopted " + origin + " after " + stored.origin()
                + (chosen == Adoption.OFFSETS ? ", at the same offsets" : ", from its start")));
        return way.isPresent();
    }

    /** Adopts the stored offsets without their epochs, which are meaningless in another topic. */
    private void takeOffsetsOfCopy() {
        stored.marks().forEach((partition, mark) -> marks.put(partition, TableSourceOffset.at(mark.offset())));
    }

    /**
     * Reads those partitions of an adopted topic from their start that a restore or a failover has lost, and that were
     * added again. They lack the gap of offsets that the others got then, and use their offsets a second time.
     */
    private void restartLostPartitions(TableSourceTopicState topic) {
        if (!hasGapAfterMarks(topic.logs().get(0))) {
            return;
        }
        new TreeMap<>(topic.logs()).forEach((partition, log) -> {
            long offset = marks.getOrDefault(partition, TableSourceOffset.at(0)).offset();
            if (offset > 0 && log.gaps().floor() == 0) {
                marks.put(partition, TableSourceOffset.at(0));
                notes.add("partition " + partition + " was lost and added again, so its offsets below " + offset
                        + " repeat in the table");
            }
        });
    }

    /**
     * Returns true if the log's last gap is newer than all that the table has read. Otherwise the table may know
     * partitions that were added since. Two restores from copies of one bucket get the same gap, and differ only in
     * their epochs.
     */
    private boolean hasGapAfterMarks(TableSourceTopicState.Log log) {
        long gapEnd = log.gaps().floor();
        int newestEpoch = IcebergCommittedOffsets.highestEpochOf(marks);
        boolean isLaterRestore = !isSameCluster() && newestEpoch >= 0 && newestEpoch < log.lastUncleanEpoch();
        return gapEnd > 0 && (isLaterRestore || marks.values().stream().allMatch(mark -> mark.offset() < gapEnd));
    }

    /**
     * Infers how to adopt the topic. Empty for another topic in another cluster, which has the same offsets only if it
     * is a mirror's copy.
     */
    private Optional<Adoption> inferredAdoption() {
        if (stored.marksIn(origin).isPresent()) {
            return Optional.of(Adoption.OFFSETS);
        }
        return isSameCluster() ? Optional.of(Adoption.START) : Optional.empty();
    }

    private boolean isSameCluster() {
        return origin.clusterId().equals(stored.origin().clusterId());
    }

    private String adviceOnAdoption() {
        return inferredAdoption()
                .map(way -> way == Adoption.OFFSETS
                        ? (isSameCluster()
                                ? "--adopt continues where the table has left this topic"
                                : "if this cluster replaces the other, continue with --adopt")
                        : "--adopt adds the new topic's records to the table, and --adopt offsets continues the table"
                                + " if a mirror has copied the topic again")
                .orElse("continue with --adopt offsets for a mirror's copy, or else with --adopt start");
    }

    private Start beginAtFirstRecords(TableSourceTopicState topic) {
        if (topic.offlinePartition().isPresent()) {
            return waitForLeader(topic);
        }
        topic.logs().forEach((partition, log) -> marks.put(partition, TableSourceOffset.at(log.start())));
        compaction = new TableCompactionCheck(stored, marks, topic.compaction(), true);
        return new ReadFrom(Map.copyOf(marks));
    }

    private static Wait waitForLeader(TableSourceTopicState topic) {
        return new Wait("partition " + topic.offlinePartition().getAsInt() + " has no leader");
    }

    /** Returns the ranges that had records. The offsets that a restore has jumped over had none. */
    private List<String> skipDeletedRecords(TableSourceTopicState topic) {
        List<String> missing = new ArrayList<>();
        new TreeMap<>(topic.logs()).forEach((partition, log) -> {
            long offset = marks.get(partition).offset();
            if (offset < log.start()) {
                if (log.gaps().countBetween(offset, log.start()) > 0) {
                    missing.add("offsets " + offset + " to " + (log.start() - 1) + " of partition " + partition);
                }
                marks.put(partition, TableSourceOffset.at(log.start()));
            }
        });
        return missing;
    }

    /** Returns the value of the column {@code _epoch} for a record of this round. */
    public int epochOfRow(int leaderEpoch) {
        return stored.epochOfRow(origin, leaderEpoch);
    }

    /**
     * Records that the round holds all records below these positions. One without an epoch is ignored: it only repeats
     * a seek, and storing it would hide a second truncation.
     */
    public void reached(Map<Integer, TableSourceOffset> now) {
        now.forEach((partition, mark) -> {
            if (mark.hasEpoch()) {
                marks.put(partition, mark);
                Optional.ofNullable(divergences.remove(partition)).ifPresent(notes::add);
            }
        });
    }

    /**
     * Handles the truncation of records that were already read, and returns where to resume. Their rows stay, because
     * they may be the only copy. Call {@link #reached} first.
     */
    public TableSourceOffset diverged(int partition, long atOffset) {
        divergences.put(
                partition,
                "partition " + partition + " lost offsets " + atOffset + " to "
                        + (marks.get(partition).offset() - 1) + ", whose rows stay in the table");
        return TableSourceOffset.at(atOffset);
    }

    /**
     * Takes the topic's state from after the reading, because compaction may have overtaken the round. Call it before
     * {@link #end}.
     */
    public void compacted(TableSourceCompaction now) {
        isOvertaken = checkCompaction(now).isPresent();
    }

    /**
     * Ends the round, and returns what to commit with its rows. Empty if nothing has changed, or if the rows must be
     * dropped.
     *
     * @param originNow fetched after the last record was read; empty if the topic has been deleted
     */
    public Optional<TableCommitOffsets> end(Optional<TableSourceTopicId> originNow) {
        IcebergCommittedOffsets next = stored.movedTo(origin, marks);
        boolean mayBeForeign = !originNow.orElse(origin).equals(origin);
        return next.equals(stored) || mayBeForeign || isOvertaken
                ? Optional.empty()
                : Optional.of(new TableCommitOffsets(
                        stored, next.with(compaction.stateAt(marks, topicAtStart)), List.copyOf(notes)));
    }
}
