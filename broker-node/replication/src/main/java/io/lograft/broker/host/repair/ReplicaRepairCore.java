package io.lograft.broker.host.repair;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.damage.RepairBatchPolicy;
import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Chooses the steps that repair one damaged replica. The log stores the damaged ranges, so a restart merely begins a new round.
 *
 * <pre>
 * phase       when                                                              then
 * WAITING     the damage or the sources change, or the backoff ends             SEARCHING
 * SEARCHING   all ranges were offered to all sources, and some were filled      SEARCHING, for what is left
 *             none was filled                                                   WAITING
 *             a copy exists, but has been unusable for the grace period         VERIFYING
 * VERIFYING   an in-sync peer's whole log is intact                             WAITING, after a refill
 *             no peer's is                                                      WAITING
 *             the backoff ends                                                  SEARCHING, and then on from where it was
 * WAITING     an operator gives up a range that the last search did not find    GIVING_UP
 * GIVING_UP   the range is replaced, or that has failed                         WAITING
 * </pre>
 *
 * <p>Followers and producers wait for a range only while a source may still have it, and at most for the grace period. The
 * whole replica is copied again only as a last resort, when another one is proven to have all records.
 */
public final class ReplicaRepairCore {
    /** How long a source that is down may hold up writes and copies. Clients retry for longer. */
    public static final long GRACE_MS = 30_000;

    private static final Backoff RETRIES = new Backoff(1_000, 600_000);
    /** The longest backoff while readers are blocked. */
    private static final long READER_RETRY_MS = 10_000;

    private static final int INSPECTIONS_MAX = 1_000;

    private enum Phase {
        WAITING,
        SEARCHING,
        VERIFYING,
        GIVING_UP
    }

    /** What a round depends on. A change ends the backoff. */
    private record Conditions(List<DamagedRange> ranges, RepairSources sources) {}

    /** The bytes to verify, by offset. */
    private final NavigableMap<Long, Integer> inspections = new TreeMap<>();
    /** Steps that have no result, and come before any other. */
    private final Queue<RepairStep> due = new ArrayDeque<>();

    private Phase phase = Phase.WAITING;
    private RangeSearch search = new RangeSearch(List.of(), List.of());
    /** Null before the first round. */
    private Conditions conditions;

    private long graceEndMs;
    private long backoffMs;
    private long retryAtMs = Long.MIN_VALUE;

    private long inspectSegmentsFromMs = Long.MIN_VALUE;
    private boolean isTransferDue;

    private boolean isGiveUpRequested;
    /** Whether the running search began after that request, so that its result may decide it. */
    private boolean searchesForGiveUp;

    private final Queue<BrokerId> peersToVerify = new ArrayDeque<>();
    private long peerOffset;
    private long peerEndOffset;

    /** Returns the next step, or empty if there is nothing to do now. */
    public Optional<RepairStep> next(KnownDamage damage, long logStartOffset, RepairSources sources, long nowMs) {
        Conditions now = new Conditions(damage.from(logStartOffset), sources);
        if (due.isEmpty() && needsRound(damage, now, nowMs)) {
            beginRound(now, nowMs);
        }
        if (!due.isEmpty()) {
            return Optional.of(due.remove());
        }
        if (!inspections.isEmpty() && !search.isRebuilding()) {
            Map.Entry<Long, Integer> first = inspections.pollFirstEntry();
            return Optional.of(new RepairStep.Inspect(first.getKey(), first.getValue()));
        }
        return switch (phase) {
            case WAITING -> Optional.empty();
            case VERIFYING -> nextVerification(sources);
            case SEARCHING, GIVING_UP ->
                search.next(now.ranges())
                        .or(() -> damage.firstFilledGap().map(gap -> new RepairStep.ReplayProducers()))
                        .or(() -> {
                            endRound(damage, now, nowMs);
                            return next(damage, logStartOffset, sources, nowMs);
                        });
        };
    }

    private boolean needsRound(KnownDamage damage, Conditions now, long nowMs) {
        boolean isDamaged = !now.ranges().isEmpty() || !damage.gaps().isEmpty();
        return switch (phase) {
            case WAITING -> isGiveUpRequested || (isDamaged && (nowMs >= retryAtMs || !now.equals(conditions)));
            case VERIFYING -> isGiveUpRequested || nowMs >= retryAtMs || !now.equals(conditions);
            case SEARCHING, GIVING_UP -> false;
        };
    }

    private void beginRound(Conditions now, long nowMs) {
        if (conditions == null
                || now.ranges().stream()
                        .anyMatch(range -> conditions.ranges().stream().noneMatch(known -> known.contains(range)))) {
            graceEndMs = nowMs + GRACE_MS;
        }
        if (!now.equals(conditions)) {
            backoffMs = 0;
        }
        if (conditions != null
                && search.hasUnusableCopy()
                && !conditions.sources().standIns().isEmpty()
                && now.sources().standIns().isEmpty()) {
            // The peer that has left may be refilling. Two damaged replicas would copy each other in turn for ever,
            // while a third is whole.
            due.add(new RepairStep.TransferLeadership());
        }
        if (!now.sources().standIns().containsAll(peersToVerify)) {
            peersToVerify.clear();
        }
        conditions = now;
        phase = Phase.SEARCHING;
        searchesForGiveUp = isGiveUpRequested;
        search = new RangeSearch(now.sources().reachable(), now.sources().down());
        // The replica's own file is the first source, because a read error may have passed.
        now.ranges().forEach(range -> inspect(range.startOffset(), 1));
    }

    private void endRound(KnownDamage damage, Conditions now, long nowMs) {
        if (phase == Phase.GIVING_UP) {
            due.add(new RepairStep.CompleteGiveUp());
            backOff(nowMs);
            return;
        }
        if (search.hasReplaced() || !now.equals(conditions)) {
            beginRound(now, nowMs);
            return;
        }
        boolean isGraceOver = nowMs >= graceEndMs;
        if (isGraceOver || (search.doubtful().isEmpty() && !search.hasUnusableCopy())) {
            if (!DamagedRange.merged(damage.unavailable()).equals(search.unfilled())) {
                due.add(new RepairStep.MarkUnavailable(search.unfilled()));
            }
            if (damage.holdsWrites()) {
                due.add(new RepairStep.ResumeWrites());
            }
        }
        backOff(nowMs);
        if (searchesForGiveUp) {
            isGiveUpRequested = false;
            due.add(new RepairStep.DecideGiveUp(
                    search.hasFailedRebuild() && search.doubtful().isEmpty()
                            ? now.sources().reachable()
                            : search.doubtful()));
        } else if (isGraceOver && search.hasUnusableCopy()) {
            phase = Phase.VERIFYING;
            if (peersToVerify.isEmpty()) {
                peersToVerify.addAll(now.sources().standIns());
                beginPeer();
            }
        } else {
            peersToVerify.clear();
        }
    }

    private void backOff(long nowMs) {
        phase = Phase.WAITING;
        backoffMs = RETRIES.afterMs(backoffMs);
        retryAtMs = nowMs < graceEndMs ? Math.min(graceEndMs, nowMs + backoffMs) : nowMs + backoffMs;
    }

    private Optional<RepairStep> nextVerification(RepairSources sources) {
        if (peersToVerify.isEmpty()) {
            phase = Phase.WAITING;
            return Optional.empty();
        }
        Check.that(
                sources.standIns().contains(peersToVerify.element()), "a refill relies on a peer that cannot stand in");
        if (peerOffset < peerEndOffset) {
            return Optional.of(new RepairStep.VerifyPeer(peerOffset, peersToVerify.element()));
        }
        phase = Phase.WAITING;
        peersToVerify.clear();
        return Optional.of(new RepairStep.Refill());
    }

    private void beginPeer() {
        peerOffset = 0;
        peerEndOffset = Long.MAX_VALUE;
    }

    // ---- requests, at any time

    /** Has suspected damage verified. Beyond a limit it is ignored, because it will be reported again. */
    public void inspect(long offset, int bytesMax) {
        if (inspections.size() < INSPECTIONS_MAX) {
            inspections.merge(offset, bytesMax, Math::max);
        }
    }

    /**
     * Has a whole segment verified, because one of its files is unreadable. Soon after a failed repair of such a file, the
     * replica only passes its leadership on, so that its readers are served elsewhere.
     */
    public void inspectSegment(long baseOffset, long nowMs) {
        if (nowMs >= inspectSegmentsFromMs) {
            inspect(baseOffset, Integer.MAX_VALUE);
        } else if (isTransferDue) {
            isTransferDue = false;
            due.add(new RepairStep.TransferLeadership());
        }
    }

    /** Shortens the backoff, because a reader waits for known damage. */
    public void readerWaits(long nowMs) {
        retryAtMs = Math.min(retryAtMs, nowMs + READER_RETRY_MS);
    }

    /** Ends the backoff, because a source has new batches. */
    public void retryNow() {
        retryAtMs = Long.MIN_VALUE;
        backoffMs = 0;
    }

    /** Asks all sources once more, and then has {@link RepairStep.DecideGiveUp} follow. */
    public void requestGiveUp() {
        isGiveUpRequested = true;
    }

    // ---- the outcome of the last step

    /** Reports what a source had for a {@link RepairStep.Fill} of the segment that ends at {@code segmentEnd}. */
    public void answered(RepairSource source, RepairBatchPolicy.Choice choice, long segmentEnd) {
        search.answered(source, choice, segmentEnd);
    }

    /** Reports the result of a {@link RepairStep.ListKeptCopies}. */
    public void listed(RepairSource.KeptCopies source, List<RepairSource.KeptCopy> copies) {
        search.listed(source, copies);
    }

    public void unanswered(RepairSource source) {
        search.unanswered(source);
    }

    /** Reports that a segment which needs no other copy cannot be rebuilt now. */
    public void inspectionFailed(long nowMs) {
        inspectSegmentsFromMs = nowMs + GRACE_MS;
        isTransferDue = true;
    }

    public void replaced() {
        search.replaced();
    }

    /** Reports that the segment which ends at this offset cannot be rebuilt now. */
    public void rebuildFailed(long segmentEnd) {
        search.rebuildFailed(segmentEnd);
    }

    /** Reports that the log could not be used. This ends the round, and any request to give up a range. */
    public void failed(long nowMs) {
        due.clear();
        inspections.clear();
        isGiveUpRequested = false;
        search = new RangeSearch(List.of(), List.of());
        backOff(nowMs);
    }

    /** Returns the sources in which the last search found batches of this range that their compaction did not allow to take. */
    public List<RepairSource> compactedDifferently(DamagedRange range) {
        return search.compactedDifferently(range);
    }

    /** Reports that an operator has a range replaced from these sources. */
    public void giveUp(List<RepairSource> replacements) {
        Check.transition(phase == Phase.WAITING, phase, Phase.GIVING_UP, "the repair of a replica");
        phase = Phase.GIVING_UP;
        search = new RangeSearch(replacements, List.of());
    }

    /** Reports that the peer's replica is intact below {@code nextOffset}. Only the first log end counts, as the log may grow fast. */
    public void peerVerified(long nextOffset, long logEndOffset) {
        peerOffset = nextOffset;
        peerEndOffset = Math.min(peerEndOffset, logEndOffset);
    }

    /** Reports that the peer's replica is damaged, or that the peer has not responded. */
    public void peerVerificationFailed() {
        peersToVerify.remove();
        beginPeer();
    }

    /** Returns true while the core must remember a failure, even if the log knows of no damage. */
    public boolean isBackingOff(long nowMs) {
        return nowMs < inspectSegmentsFromMs;
    }

    /** Returns true while a partly written segment takes disk space. */
    public boolean isRebuilding() {
        return search.isRebuilding();
    }
}
