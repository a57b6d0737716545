package io.lograft.broker.host.scrub;

import io.lograft.broker.invariant.Check;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;

/**
 * Schedules the scrub of one log directory: the background work that verifies stored batches and repairs damage.
 *
 * <p>A periodic pass verifies the replicas in the order of their ids, each with a {@link ReplicaScrubber}. If a replica
 * is damaged or unreadable, its scrubber continues as a separate repair, and the pass moves to the next replica. Damage
 * that a reader of the log reports starts a repair too. The pass and the repairs take turns, so that neither blocks the
 * other.
 *
 * <p>Does no I/O. The caller gets one step from {@link #next}, executes the step, and reports the result before getting
 * another.
 */
public final class ScrubCore {
    private final ScrubReplicaView replicas;
    private final long intervalMs;
    private final long firstPassAtMs;
    /** The running repairs in round-robin order. The first one is next. */
    private final SequencedMap<PartitionId, ReplicaScrubber> repairs = new LinkedHashMap<>();

    private long beganMs;
    private long endedMs;
    private boolean isRepairNext;
    /** The walk of the running pass, or null between passes. */
    private ReplicaScrubber pass;
    /** The walk that returned the last step. */
    private ReplicaScrubber current;

    /** The last step, or null once it has a result. Invariant: a step has at most one result, of its own kind. */
    private ScrubStep pendingStep;

    /** Continues from the stored progress. Only repairs run before {@code firstPassAtMs}. */
    public ScrubCore(ScrubReplicaView replicas, long intervalMs, long firstPassAtMs, ScrubProgress stored) {
        this.firstPassAtMs = firstPassAtMs;
        this.replicas = replicas;
        this.intervalMs = intervalMs;
        beganMs = stored.beganMs();
        endedMs = stored.endedMs();
        pass = stored.pass().map(ReplicaScrubber::new).orElse(null);
        stored.repairs().forEach(point -> repairs.put(point.id(), new ReplicaScrubber(point)));
    }

    /** Returns the next step, or empty if there is nothing to do now. */
    public Optional<ScrubStep> next(long nowMs, long wallMs) {
        Optional<ScrubStep> step = chooseStep(nowMs, wallMs);
        pendingStep = step.orElse(null);
        return step;
    }

    private Optional<ScrubStep> chooseStep(long nowMs, long wallMs) {
        if (nowMs < firstPassAtMs) {
            return nextRepair(nowMs);
        }
        advancePass(wallMs);
        Optional<ScrubStep> repair = pass == null || isRepairNext ? nextRepair(nowMs) : Optional.empty();
        isRepairNext = repair.isEmpty();
        if (repair.isPresent() || pass == null) {
            return repair;
        }
        Check.that(!repairs.containsKey(pass.id()), "the scrub's pass verifies a replica that is being repaired");
        current = pass;
        return replicas.others(pass.id()).flatMap(others -> pass.next(others, replicas.startOffset(pass.id()), nowMs));
    }

    /** Reports damage that a reader has found. That offset is verified first, and then the rest of its replica. */
    public void suspect(PartitionId id, long offset) {
        repairs.computeIfAbsent(id, absent -> new ReplicaScrubber(ScrubProgress.Point.start(id)))
                .verifyFirst(Math.max(offset, replicas.startOffset(id)));
    }

    private void advancePass(long wallMs) {
        // A clock that was far ahead must not put off the next pass.
        if (pass == null && (beganMs == 0 || Math.abs(wallMs - beganMs) >= intervalMs)) {
            beganMs = wallMs;
            continueWith(replicas.replicas(), wallMs);
        } else if (pass != null
                && (pass.isDone()
                        || repairs.containsKey(pass.id())
                        || replicas.others(pass.id()).isEmpty())) {
            PartitionId last = pass.id();
            continueWith(replicas.replicas().filter(id -> id.compareTo(last) > 0), wallMs);
        }
    }

    private void continueWith(Stream<PartitionId> remaining, long wallMs) {
        pass = remaining
                .filter(id -> !repairs.containsKey(id))
                .min(Comparator.naturalOrder())
                .map(id -> new ReplicaScrubber(ScrubProgress.Point.start(id)))
                .orElse(null);
        if (pass == null) {
            endedMs = wallMs;
        }
    }

    private Optional<ScrubStep> nextRepair(long nowMs) {
        for (ReplicaScrubber walk : List.copyOf(repairs.values())) {
            Optional<ScrubReplicaView.Peers> others = replicas.others(walk.id());
            if (walk.isDone() || others.isEmpty()) {
                repairs.remove(walk.id());
                continue;
            }
            Optional<ScrubStep> step = walk.next(others.get(), replicas.startOffset(walk.id()), nowMs);
            if (step.isPresent()) {
                current = walk;
                repairs.putLast(walk.id(), walk);
                return step;
            }
        }
        return Optional.empty();
    }

    // ---- the outcome of the last step

    /** Reports that the local replica is intact below {@code nextOffset}. */
    public void verified(long nextOffset, long logEndOffset) {
        completeStep(isVerifyingLocally());
        current.verified(nextOffset, logEndOffset);
    }

    /** Reports local damage from {@code offset} to below {@code end}. Returns true if it was not known yet. */
    public boolean damaged(long offset, long end) {
        completeStep(isVerifyingLocally());
        repairs.put(current.id(), current);
        return current.damaged(offset, end);
    }

    /** Reports that the local replica cannot be read now, which does not mean that it is damaged. */
    public void interrupted(long nowMs) {
        completeStep(pendingStep != null);
        repairs.put(current.id(), current);
        current.backOff(nowMs);
    }

    /** Reports that the peer's replica is intact below {@code nextOffset}. */
    public void peerVerified(BrokerId peer, long nextOffset, long logEndOffset) {
        completeStep(isVerifyingAt(peer));
        current.peerVerified(peer, nextOffset, logEndOffset);
    }

    /** Reports that the peer's replica is damaged, or that the peer has not responded. */
    public void peerVerificationFailed(BrokerId peer) {
        completeStep(isVerifyingAt(peer));
        current.peerVerificationFailed(peer);
    }

    private boolean isVerifyingLocally() {
        return pendingStep instanceof ScrubStep.Verify || pendingStep instanceof ScrubStep.Refill;
    }

    private boolean isVerifyingAt(BrokerId peer) {
        return pendingStep instanceof ScrubStep.VerifyPeer verifyPeer
                && verifyPeer.peer().equals(peer);
    }

    private void completeStep(boolean isExpected) {
        Check.that(isExpected, "the scrub gets a result that does not belong to its last step");
        pendingStep = null;
    }

    public ScrubProgress progress() {
        return new ScrubProgress(
                beganMs,
                endedMs,
                Optional.ofNullable(pass).map(ReplicaScrubber::point),
                repairs.values().stream().map(ReplicaScrubber::point).toList());
    }
}
