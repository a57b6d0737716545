package io.lograft.broker.log;

import io.lograft.broker.log.compact.TombstoneHold;
import io.lograft.model.BrokerId;
import io.lograft.model.Deletion;
import java.util.Map;
import java.util.OptionalLong;

/** Connects a log's compaction with that of the other replicas, as {@link TombstoneHold} describes. Needs exclusive access to the log. */
public final class PeerCompaction {
    private final PartitionLogState contents;
    private final CompactionProgressTracker compactions;

    PeerCompaction(PartitionLogState contents, CompactionProgressTracker compactions) {
        this.contents = contents;
        this.compactions = compactions;
    }

    /** Makes expired tombstones wait for {@link #answered}. */
    public void enable() {
        compactions.hold().enable();
    }

    /** Returns the offset to which the other replicas are to be compacted, if they must be asked now. */
    public OptionalLong nextRequest(long nowMs) {
        return removesTombstones()
                ? compactions.hold().nextRequest(compactions.nextHorizonMs(), nowMs)
                : OptionalLong.empty();
    }

    /** Returns for how long {@link #nextRequest} stays empty at least, while the log does not change. */
    long idleMs(long nowMs) {
        long horizonMs = compactions.nextHorizonMs();
        return removesTombstones() && !compactions.hold().releases(horizonMs)
                ? Math.max(horizonMs, nowMs) - nowMs
                : Long.MAX_VALUE;
    }

    private boolean removesTombstones() {
        return contents.config().cleanup().compacts()
                && contents.config().cleanup().allows(Deletion.TOMBSTONES);
    }

    /** Returns true if the last compaction had to keep expired tombstones for the other replicas. */
    public boolean holdsTombstones() {
        return compactions.hold().isHolding();
    }

    /** Takes how far each other replica is compacted. The value is empty for one that has not answered. */
    public void answered(Map<BrokerId, OptionalLong> peers, long nowMs) {
        compactions
                .hold()
                .answered(
                        peers,
                        cleanedTo(),
                        contents.config().cleanup().compaction().tombstoneMs(),
                        nowMs);
    }

    /** Has this log compacted up to an offset whatever its dirty ratio is, and returns how far it is compacted now. */
    public long requested(long offset) {
        compactions.requestCleanedTo(offset);
        return cleanedTo();
    }

    private long cleanedTo() {
        return Math.max(compactions.checkpoint().cleanedTo(), contents.start().offset());
    }
}
