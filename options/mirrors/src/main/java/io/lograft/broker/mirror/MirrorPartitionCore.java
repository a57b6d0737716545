package io.lograft.broker.mirror;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.retention.DeletionDelayTracker;
import io.lograft.metadata.command.TopicLink;
import io.lograft.record.ChunkBuilder;
import java.util.List;
import java.util.Optional;

/**
 * The state machine that mirrors one partition from the source cluster, for as long as this broker leads the local
 * copy. Copying continues at the local log end offset. After any error, the last local records (the tail) are reread
 * and compared with the source's before anything is appended.
 *
 * <pre>
 * STOPPED  → OPENING   the metadata enables mirroring
 * OPENING  → CHECKING  the local tail was read
 * CHECKING → COPYING   the source has the same records as the tail
 * any      → OPENING   an error occurs in either cluster
 * any      → FAILED    the source has lost records that were copied, was replaced, or has a batch that cannot be copied,
 *                      or it may have removed tombstones that were not copied
 * any      → STOPPED   the metadata disables mirroring
 * </pre>
 *
 * <p>No position is stored, so a new leader continues by itself. A checkpoint would have to be written atomically with
 * the records.
 *
 * <p>Does no I/O. Owned by: the mirror's fetcher, which performs the fetches and appends.
 */
public final class MirrorPartitionCore {
    static final long RETRY_MS = 500;

    /** A deposed leader of the source can seem to lack records, so a finding must last this long to be a failure. */
    static final long CONFIRM_FAILURE_MS = 5_000;

    /** With more than one, the next read overlaps the commit. */
    private static final int APPENDS_MAX = 2;

    /** Where tombstones are kept for a shorter time, every reader misses some, and no mirror could run. */
    static final long TOMBSTONE_MS_MIN = 3_600_000;

    /** A new leader takes the copy for older than it is, by at most this part of the time that tombstones stay. */
    private static final int TIMES_PER_TOMBSTONE = 10;

    /** A cause of lag is named only if the lag is this long, because short transactions are always open somewhere. */
    private static final long NOTABLE_LAG_MS = 2_000;

    /** A source that throttles sends records in between. */
    private static final long THROTTLED_MS = 30_000;

    /** A copy waits if its answers are empty for this long, even when no other partition comes before it. */
    private static final long EMPTY_ANSWERS_MS = 30_000;

    private static final String SENDS_NONE = "the source has more records, but sends none of this partition now";
    private static final long NEVER = Long.MAX_VALUE;

    /** See the class comment. */
    public enum Phase {
        STOPPED,
        OPENING,
        CHECKING,
        COPYING,
        FAILED
    }

    /** Where the source is to be read; {@code lastEpoch} is the source's epoch of the batch before, or -1. */
    public record FetchPosition(long offset, int lastEpoch) {}

    private final MirrorLagTracker lag;
    private final DeletionDelayTracker sourceDeletions = new DeletionDelayTracker();
    private Phase phase = Phase.STOPPED;
    private String lastError = "";
    private long retryAtMs;
    private long suspectedSinceMs = NEVER;
    private boolean isReading;
    private int appendCount;

    /** The last such event; null before the first. */
    private MirrorPartitionEvent.Opened opened;

    /** The tail is known to be equal below this offset. */
    private long checkedOffset;

    /** The check found nothing to compare, so the next fetch tests whether the source's log reaches the local end. */
    private boolean isProbing;

    /**
     * True if the copy has already failed for possibly missed tombstones in this backlog, so a resume means that the
     * operator accepts the risk.
     */
    private boolean hasWarnedOfTombstones;

    /** The copy has all that the source gives to committed readers, and the source has more. */
    private boolean isHeldBack;

    /** Since when the answers have had no records, although the source has some for the copy. */
    private long emptySinceMs = NEVER;

    private long throttledAtMs = NEVER;
    private long nextOffset;
    private int lastEpoch = -1;
    private long committedOffset;
    private long wantedStartOffset;
    private long advancedStartOffset;

    /** An earlier leader may have skipped anything below the source's log start, which is unknown until it answers. */
    private long completeFromOffset = Long.MAX_VALUE;

    public MirrorPartitionCore(long nowMs) {
        lag = new MirrorLagTracker(nowMs);
        retryAtMs = nowMs;
    }

    public void on(MirrorPartitionEvent event, long nowMs, List<MirrorPartitionEffect> effects) {
        switch (event) {
            case MirrorPartitionEvent.Wanted(boolean isWanted) -> want(isWanted);
            case MirrorPartitionEvent.Opened own -> open(own, nowMs);
            case MirrorPartitionEvent.ReadSent sent -> {
                Check.that(nextRead().isPresent(), "a mirror sends a fetch that is not due");
                isReading = true;
            }
            case MirrorPartitionEvent.Fetched(MirrorFetchResult response, boolean followsOtherRecords) -> {
                isReading = false;
                if (phase == Phase.CHECKING || phase == Phase.COPYING) {
                    onFetchResult(response, nowMs, effects);
                    if (response instanceof MirrorFetchResult.Records && !followsOtherRecords) {
                        reportEmptyAnswers(nowMs);
                    }
                }
            }
            case MirrorPartitionEvent.Appended(long next) -> {
                appendCount--;
                committedOffset = Math.max(committedOffset, next);
                lag.committed(committedOffset);
                if (phase == Phase.COPYING) {
                    lastError = "";
                    followLogStart(effects);
                }
            }
            case MirrorPartitionEvent.AppendRefused(String reason) -> {
                appendCount--;
                // An append behind a refused one is refused for that reason only.
                if (phase == Phase.COPYING) {
                    interrupt(reason, nowMs);
                }
            }
            case MirrorPartitionEvent.Interrupted(String reason) -> interrupt(reason, nowMs);
            case MirrorPartitionEvent.Replaced(String reason) -> fail(reason, effects);
        }
    }

    /**
     * Returns true if the shell must send {@link MirrorPartitionEvent.Opened}, once the whole local log is committed.
     */
    public boolean needsLocalTail(long nowMs) {
        return phase == Phase.OPENING && !isReading && appendCount == 0 && nowMs >= retryAtMs;
    }

    /** The read that is due; empty while the copy waits for something else. */
    public Optional<FetchPosition> nextRead() {
        if (isReading || appendCount >= APPENDS_MAX) {
            return Optional.empty();
        }
        return switch (phase) {
            case CHECKING -> Optional.of(new FetchPosition(isProbing ? nextOffset : checkedOffset, -1));
            case COPYING -> Optional.of(new FetchPosition(nextOffset, lastEpoch));
            case STOPPED, OPENING, FAILED -> Optional.empty();
        };
    }

    private void want(boolean isWanted) {
        if (!isWanted) {
            if (phase == Phase.FAILED) {
                lastEpoch = -1;
            }
            phase = Phase.STOPPED;
            lastError = "";
            suspectedSinceMs = NEVER;
            emptySinceMs = NEVER;
        } else if (phase == Phase.STOPPED) {
            phase = Phase.OPENING;
        }
    }

    private void open(MirrorPartitionEvent.Opened own, long nowMs) {
        Check.that(!isReading && appendCount == 0, "a mirror reads its log end during a fetch or an append");
        MirrorLocalLogTail tail = own.tail();
        lastEpoch = tail.endOffset() == nextOffset ? lastEpoch : -1;
        opened = own;
        nextOffset = tail.endOffset();
        committedOffset = tail.endOffset();
        isProbing = false;
        lag.copied(tail.batches());
        if (tail.endOffset() > 0) {
            lag.inherit(nowMs - own.behindMs());
        }
        checkedUpTo(tail.fromOffset());
    }

    private void checkedUpTo(long offset) {
        checkedOffset = offset;
        phase = offset < nextOffset ? Phase.CHECKING : Phase.COPYING;
    }

    private void onFetchResult(MirrorFetchResult response, long nowMs, List<MirrorPartitionEffect> effects) {
        if (response instanceof MirrorFetchResult.Records records) {
            completeFromOffset = Math.clamp(records.logStartOffset(), 0, completeFromOffset);
        }
        switch (response) {
            case MirrorFetchResult.Unavailable(String reason) -> interrupt(reason, nowMs);
            case MirrorFetchResult.Throttled throttled -> throttledAtMs = nowMs;
            case MirrorFetchResult.Diverged(long end) ->
                suspectFailure(
                        "the source has lost records: it was truncated to offset " + end + ", and the copy ends at "
                                + nextOffset,
                        nowMs,
                        effects);
            case MirrorFetchResult.OutOfRange(long start) -> outOfRange(start, nowMs, effects);
            case MirrorFetchResult.Records records when phase == Phase.COPYING -> copy(records, nowMs, effects);
            case MirrorFetchResult.Records records -> check(records, nowMs, effects);
        }
    }

    private void outOfRange(long sourceStart, long nowMs, List<MirrorPartitionEffect> effects) {
        if (phase == Phase.CHECKING && sourceStart > checkedOffset) {
            // What the source has deleted cannot be compared.
            checkedUpTo(sourceStart);
        } else if (sourceStart - nextOffset > MirrorSourceBatchFilter.GAP_MAX) {
            fail(
                    "the source's log starts at offset " + sourceStart + ", which is too far ahead to be filled up to",
                    effects);
        } else if (sourceStart > nextOffset) {
            skipTo(sourceStart, effects);
        } else {
            suspectFailure(
                    "the source has lost records: its log ends before offset " + nextOffset + ", where the copy ends",
                    nowMs,
                    effects);
        }
    }

    private void check(MirrorFetchResult.Records response, long nowMs, List<MirrorPartitionEffect> effects) {
        if (isProbing) {
            // The log is long enough. A new leader learns only after a while how much of it is committed.
            interrupt(
                    "the source has committed only up to offset " + response.lastStableOffset()
                            + ", and the copy ends at " + nextOffset,
                    nowMs);
            return;
        }
        MirrorSourceBatchFilter batches = new MirrorSourceBatchFilter(response, checkedOffset);
        trackEmptyAnswers(response, checkedOffset, batches.nextOffset(), nowMs);
        if (batches.nextOffset() == checkedOffset) {
            // An answer may also be empty because other partitions have filled it.
            isProbing = response.lastStableOffset() <= checkedOffset;
            batches.fault().ifPresent(fault -> suspectFailure(fault, nowMs, effects));
            return;
        }
        MirrorRecordComparison.Scope scope = new MirrorRecordComparison.Scope(
                checkedOffset, Math.min(nextOffset, batches.nextOffset()), opened.isCompacted());
        Optional<String> difference = MirrorRecordComparison.of(opened.tail().batches(), batches.visible(), scope)
                .difference();
        if (difference.isPresent()) {
            fail("the source has lost records, or was replaced: " + difference.get(), effects);
        } else {
            checkedUpTo(batches.nextOffset());
        }
    }

    private void copy(MirrorFetchResult.Records response, long nowMs, List<MirrorPartitionEffect> effects) {
        MirrorSourceBatchFilter batches = new MirrorSourceBatchFilter(response, nextOffset);
        lag.sourceEndsAt(response.highWatermark(), committedOffset, nowMs);
        isHeldBack = batches.nextOffset() >= response.lastStableOffset()
                && response.lastStableOffset() < response.highWatermark();
        trackEmptyAnswers(response, nextOffset, batches.nextOffset(), nowMs);
        hasWarnedOfTombstones &= mayMissTombstones(nowMs);
        if (batches.hasHoles() && mayMissTombstones(nowMs) && !hasWarnedOfTombstones) {
            hasWarnedOfTombstones = true;
            fail(
                    "the copy was behind for longer than delete.retention.ms, and the source has compacted records after"
                            + " offset " + nextOffset + ", so the copy may keep keys that were deleted",
                    effects);
            return;
        }
        if (batches.nextOffset() > nextOffset) {
            ChunkBuilder chunk = new ChunkBuilder(nextOffset);
            batches.visible().forEach(chunk::add);
            chunk.fillTo(batches.nextOffset());
            append(chunk, batches.lastEpoch(), effects);
            lag.copied(batches.visible());
        } else if (batches.fault().isPresent()) {
            suspectFailure(batches.fault().get(), nowMs, effects);
            return;
        } else if (emptySinceMs == NEVER) {
            lastError = "";
        }
        suspectedSinceMs = NEVER;
        // A compacted topic that kept deleted records could keep a key whose tombstone it never got.
        if (!opened.keepsRecords() || opened.isCompacted()) {
            // Usually the partition's hold moves first, when the offsets from after the deletion have been copied.
            sourceDeletions.wantedBelow(response.logStartOffset(), opened.deletionDelayMs(), nowMs);
            wantedStartOffset = Math.max(wantedStartOffset, sourceDeletions.dueBelow());
        }
        followLogStart(effects);
    }

    private void trackEmptyAnswers(MirrorFetchResult.Records response, long fromOffset, long toOffset, long nowMs) {
        boolean isEmpty = toOffset <= fromOffset && fromOffset < response.lastStableOffset();
        emptySinceMs = isEmpty ? Math.min(emptySinceMs, nowMs) : NEVER;
    }

    /** An earlier error stays, because it is more likely to name the cause. */
    private void reportEmptyAnswers(long nowMs) {
        if (emptySinceMs != NEVER && nowMs - emptySinceMs >= EMPTY_ANSWERS_MS && lastError.isEmpty()) {
            lastError = SENDS_NONE;
        }
    }

    /**
     * Returns true if the time at which this copy of a compacted partition was last caught up with its source should be
     * stored, because the stored time is missing or far older.
     */
    public boolean hasNewerTime(Optional<Long> storedAgeMs, long nowMs) {
        if (phase != Phase.COPYING || !opened.isCompacted()) {
            return false;
        }
        long stepMs = Math.max(opened.tombstoneMs(), TOMBSTONE_MS_MIN) / TIMES_PER_TOMBSTONE;
        return storedAgeMs
                .map(ageMs -> ageMs - lag.incompleteMillis(nowMs) > stepMs)
                .orElse(true);
    }

    private boolean mayMissTombstones(long nowMs) {
        return opened.isCompacted()
                && nextOffset > 0
                && lag.incompleteMillis(nowMs) > Math.max(opened.tombstoneMs(), TOMBSTONE_MS_MIN);
    }

    /** The source's log starts after the copy's end. A compacted copy may lack tombstones now, so it keeps nothing older. */
    private void skipTo(long sourceStart, List<MirrorPartitionEffect> effects) {
        if (nextOffset == 0 || opened.isCompacted()) {
            wantedStartOffset = sourceStart;
        }
        completeFromOffset = sourceStart;
        effects.add(new MirrorPartitionEffect.ReportGap(new TopicLink.Gap(nextOffset, sourceStart)));
        ChunkBuilder chunk = new ChunkBuilder(nextOffset);
        chunk.fillTo(sourceStart);
        append(chunk, -1, effects);
    }

    private void append(ChunkBuilder chunk, int sourceEpoch, List<MirrorPartitionEffect> effects) {
        effects.add(new MirrorPartitionEffect.Append(chunk.takeBatches()));
        appendCount++;
        nextOffset = chunk.nextOffset();
        lastEpoch = sourceEpoch;
    }

    private void followLogStart(List<MirrorPartitionEffect> effects) {
        long start = Math.min(wantedStartOffset, committedOffset);
        if (start > advancedStartOffset) {
            advancedStartOffset = start;
            effects.add(new MirrorPartitionEffect.AdvanceLogStart(start));
        }
    }

    private void suspectFailure(String finding, long nowMs, List<MirrorPartitionEffect> effects) {
        suspectedSinceMs = Math.min(suspectedSinceMs, nowMs);
        if (nowMs - suspectedSinceMs >= CONFIRM_FAILURE_MS) {
            fail(finding, effects);
        } else {
            interrupt(finding, nowMs);
        }
    }

    private void interrupt(String reason, long nowMs) {
        if (isActive()) {
            phase = Phase.OPENING;
            lastError = reason;
            retryAtMs = nowMs + RETRY_MS;
        }
    }

    private void fail(String reason, List<MirrorPartitionEffect> effects) {
        if (isActive()) {
            phase = Phase.FAILED;
            lastError = reason;
            effects.add(new MirrorPartitionEffect.ReportFailure(reason));
        }
    }

    public boolean isActive() {
        return phase != Phase.STOPPED && phase != Phase.FAILED;
    }

    public Phase phase() {
        return phase;
    }

    /** Below this offset, the copy may lack records that the source deleted before they were copied. */
    public long completeFromOffset() {
        return completeFromOffset;
    }

    public boolean isAppending() {
        return appendCount > 0;
    }

    /** Why the copy waits or has failed; empty once it makes progress again. */
    public String lastError() {
        return lastError;
    }

    /** Returns why the copy lags, or last lagged, without an error; empty if unknown. */
    public String causeOfLag(long nowMs) {
        if (lag.watchedMillis(nowMs) < NOTABLE_LAG_MS) {
            return "";
        }
        if (isHeldBack) {
            return "an open transaction at the source holds the copy back";
        }
        if (throttledAtMs != NEVER && nowMs - throttledAtMs < THROTTLED_MS) {
            return "the source throttles the mirror, which is over a quota there";
        }
        return emptySinceMs == NEVER ? "" : SENDS_NONE;
    }

    public MirrorLagTracker lag() {
        return lag;
    }
}
