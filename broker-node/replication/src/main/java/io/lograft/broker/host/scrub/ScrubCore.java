package io.lograft.broker.host.scrub;

import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;

/**
 * The scrub of one log directory. A pass walks through its replicas in the order of their ids. A {@link ScrubWalk} that
 * meets trouble leaves the pass, and continues as a repair. The pass and the repairs take turns, so that neither holds
 * up the other. Damage that a reader has met begins a repair too. Pure.
 */
public final class ScrubCore {
    private final ScrubFacts facts;
    private final long intervalMs;
    private final long quietUntilMs;
    /** The one whose turn is next comes first. */
    private final SequencedMap<PartitionId, ScrubWalk> repairs = new LinkedHashMap<>();

    private long beganMs;
    private long endedMs;
    private boolean isTurnOfRepairs;
    /** Null between passes. */
    private ScrubWalk pass;
    /** The walk of the last step. */
    private ScrubWalk current;

    /** Only repairs run before {@code quietUntilMs}. */
    public ScrubCore(ScrubFacts facts, long intervalMs, long quietUntilMs, ScrubProgress stored) {
        this.quietUntilMs = quietUntilMs;
        this.facts = facts;
        this.intervalMs = intervalMs;
        beganMs = stored.beganMs();
        endedMs = stored.endedMs();
        pass = stored.pass().map(ScrubWalk::new).orElse(null);
        stored.repairs().forEach(point -> repairs.put(point.id(), new ScrubWalk(point)));
    }

    /** Empty if there is nothing to do now. */
    public Optional<ScrubStep> next(long nowMs, long wallMs) {
        if (nowMs < quietUntilMs) {
            return nextRepair(nowMs);
        }
        advancePass(wallMs);
        Optional<ScrubStep> repair = pass == null || isTurnOfRepairs ? nextRepair(nowMs) : Optional.empty();
        isTurnOfRepairs = repair.isEmpty();
        if (repair.isPresent() || pass == null) {
            return repair;
        }
        current = pass;
        return facts.others(pass.id()).flatMap(others -> pass.next(others, facts.startOffset(pass.id()), nowMs));
    }

    /** A reader has met damage at this offset. That place comes first, and then the rest of its replica. */
    public void suspect(PartitionId id, long offset) {
        repairs.computeIfAbsent(id, absent -> new ScrubWalk(ScrubProgress.Point.start(id)))
                .detourTo(Math.max(offset, facts.startOffset(id)));
    }

    private void advancePass(long wallMs) {
        // A clock that was far ahead must not put off the next pass.
        if (pass == null && (beganMs == 0 || Math.abs(wallMs - beganMs) >= intervalMs)) {
            beganMs = wallMs;
            continueWith(facts.replicas(), wallMs);
        } else if (pass != null
                && (pass.isOver()
                        || repairs.containsKey(pass.id())
                        || facts.others(pass.id()).isEmpty())) {
            PartitionId last = pass.id();
            continueWith(facts.replicas().filter(id -> id.compareTo(last) > 0), wallMs);
        }
    }

    private void continueWith(Stream<PartitionId> left, long wallMs) {
        pass = left.filter(id -> !repairs.containsKey(id))
                .min(Comparator.naturalOrder())
                .map(id -> new ScrubWalk(ScrubProgress.Point.start(id)))
                .orElse(null);
        if (pass == null) {
            endedMs = wallMs;
        }
    }

    private Optional<ScrubStep> nextRepair(long nowMs) {
        for (ScrubWalk walk : List.copyOf(repairs.values())) {
            Optional<ScrubFacts.Others> others = facts.others(walk.id());
            if (walk.isOver() || others.isEmpty()) {
                repairs.remove(walk.id());
                continue;
            }
            Optional<ScrubStep> step = walk.next(others.get(), facts.startOffset(walk.id()), nowMs);
            if (step.isPresent()) {
                current = walk;
                repairs.putLast(walk.id(), walk);
                return step;
            }
        }
        return Optional.empty();
    }

    // ---- the outcome of the last step

    /** The replica here is intact up to this offset. */
    public void verified(long nextOffset, long logEndOffset) {
        current.verified(nextOffset, logEndOffset);
    }

    /** The replica here is damaged from this offset to below the end. Returns true if that is news. */
    public boolean damaged(long offset, long end) {
        repairs.put(current.id(), current);
        return current.damaged(offset, end);
    }

    /** The replica here cannot be read now, which says nothing about its files. */
    public void interrupted(long nowMs) {
        repairs.put(current.id(), current);
        current.pause(nowMs);
    }

    /** The peer's replica is intact up to this offset. */
    public void surveyed(BrokerId peer, long nextOffset, long logEndOffset) {
        current.surveyed(peer, nextOffset, logEndOffset);
    }

    /** The peer's replica is damaged, or the peer has not answered. */
    public void surveyFailed(BrokerId peer) {
        current.surveyFailed(peer);
    }

    public ScrubProgress progress() {
        return new ScrubProgress(
                beganMs,
                endedMs,
                Optional.ofNullable(pass).map(ScrubWalk::point),
                repairs.values().stream().map(ScrubWalk::point).toList());
    }
}
