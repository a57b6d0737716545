package io.lograft.broker.host.scrub;

import io.lograft.broker.invariant.Check;
import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Chooses the steps that verify one replica from start to end and repair its damage, as part of the background scan for
 * corruption (the scrub). It tries these repairs in order:
 *
 * <ol>
 *   <li>A patch, which overwrites the damaged batches with another replica's copies, from each live peer in turn. That
 *       drops nothing, so it also heals replicas that are all damaged at different offsets.
 *   <li>A refill, which reports the replica as lost so that it is copied again. This requires that an in-sync peer has
 *       verified its own whole log, and that writes can continue without this replica.
 *   <li>A backoff, after which the repairs are tried again. The replica continues to serve its intact records. The
 *       backoff ends early if the peers change, or if the damaged records are deleted.
 * </ol>
 *
 * <pre>
 * phase       when                                           then
 * SCANNING    a batch is damaged                             REPAIRING
 * REPAIRING   a patch, a refill or a backoff starts          RECHECKING
 * RECHECKING  the batch is still damaged                     REPAIRING
 *             the batch is intact                            SCANNING
 * any         a reader reports damage at another offset      SCANNING, at that offset first
 * </pre>
 */
final class ReplicaScrubber {
    private static final Backoff RETRIES = new Backoff(10_000, 3_600_000);

    private enum Phase {
        /** No damage is known at the cursor. */
        SCANNING,
        /** The cursor is at damage that has just been confirmed. */
        REPAIRING,
        /** The cursor is at earlier damage, which must be confirmed before another repair. */
        RECHECKING
    }

    /** The progress through one log. It stops at the first log end seen, as a log may grow faster than it is read. */
    private static final class Cursor {
        private long offset;
        private long endOffset = Long.MAX_VALUE;

        void advance(long nextOffset, long logEndOffset) {
            offset = nextOffset;
            endOffset = Math.min(endOffset, logEndOffset);
        }

        boolean isDone() {
            return offset >= endOffset;
        }
    }

    /** The conditions whose change ends a backoff, because another attempt could then succeed. */
    private record RetryConditions(ScrubReplicaView.Peers others, boolean isOffsetDeleted) {}

    private final PartitionId id;
    private final Cursor local = new Cursor();

    // The attempts to repair the damage at the cursor. Invariant: all are empty while SCANNING.
    private final Set<BrokerId> patchedFrom = new HashSet<>();
    private final Set<BrokerId> failedPeers = new HashSet<>();
    private final Map<BrokerId, Cursor> peerCursors = new HashMap<>();
    /** The offset at which the scan continues after {@link #verifyFirst}. */
    private OptionalLong resumeOffset = OptionalLong.empty();
    /** Null before the first step. */
    private RetryConditions conditions;

    private Phase phase;

    /** The first readable offset after the damage. It has no meaning while SCANNING. */
    private long damageEnd;

    private long backoffMs;
    private long retryAtMs = Long.MIN_VALUE;

    ReplicaScrubber(ScrubProgress.Point point) {
        id = point.id();
        local.offset = point.offset();
        phase = point.isDamaged() ? Phase.RECHECKING : Phase.SCANNING;
        damageEnd = point.damageEnd();
    }

    /** Returns the next step, or empty during a backoff. */
    Optional<ScrubStep> next(ScrubReplicaView.Peers others, long startOffset, long nowMs) {
        RetryConditions now = new RetryConditions(others, local.offset < startOffset);
        if (!now.equals(conditions)) {
            conditions = now;
            retryAtMs = Long.MIN_VALUE;
        }
        if (nowMs < retryAtMs) {
            return Optional.empty();
        }
        Check.that(
                isDamaged() || (patchedFrom.isEmpty() && failedPeers.isEmpty() && peerCursors.isEmpty()),
                "the scrub keeps repair attempts for intact batches");
        return switch (phase) {
            case SCANNING, RECHECKING -> Optional.of(new ScrubStep.Verify(id, local.offset));
            case REPAIRING -> nextRepair(others, nowMs);
        };
    }

    private Optional<ScrubStep> nextRepair(ScrubReplicaView.Peers others, long nowMs) {
        for (BrokerId peer : others.live()) {
            if (patchedFrom.add(peer)) {
                // The next verification shows whether the patch has helped.
                phase = Phase.RECHECKING;
                return Optional.of(new ScrubStep.Patch(id, local.offset, peer));
            }
        }
        for (BrokerId peer : others.standIns()) {
            Cursor cursor = peerCursors.computeIfAbsent(peer, absent -> new Cursor());
            if (cursor.isDone()) {
                backOff(nowMs);
                return Optional.of(new ScrubStep.Refill(id, local.offset));
            }
            if (!failedPeers.contains(peer)) {
                return Optional.of(new ScrubStep.VerifyPeer(id, cursor.offset, peer));
            }
        }
        backOff(nowMs);
        return Optional.empty();
    }

    /** Verifies this offset next, and then continues the scan where it was. */
    void verifyFirst(long offset) {
        retryAtMs = Long.MIN_VALUE;
        if (isDamaged() && local.offset <= offset && offset < damageEnd) {
            return;
        }
        resumeOffset = OptionalLong.of(resumeOffset.orElse(local.offset));
        local.offset = offset;
        phase = Phase.SCANNING;
        resetAttempts();
    }

    void verified(long nextOffset, long logEndOffset) {
        Check.transition(phase != Phase.REPAIRING, phase, Phase.SCANNING, "the scrub of a replica");
        local.advance(resumeOffset.orElse(nextOffset), logEndOffset);
        resumeOffset = OptionalLong.empty();
        phase = Phase.SCANNING;
        backoffMs = 0;
        resetAttempts();
    }

    /** Records damage from {@code offset} to below {@code end}. Returns true if it was not known yet. */
    boolean damaged(long offset, long end) {
        Check.transition(phase != Phase.REPAIRING, phase, Phase.REPAIRING, "the scrub of a replica");
        boolean isNew = !isDamaged() || offset != local.offset;
        if (isNew) {
            resetAttempts();
        }
        local.offset = offset;
        damageEnd = end;
        phase = Phase.REPAIRING;
        return isNew;
    }

    void peerVerified(BrokerId peer, long nextOffset, long logEndOffset) {
        peerCursors.get(peer).advance(nextOffset, logEndOffset);
    }

    void peerVerificationFailed(BrokerId peer) {
        failedPeers.add(peer);
    }

    void backOff(long nowMs) {
        backoffMs = RETRIES.afterMs(backoffMs);
        retryAtMs = nowMs + backoffMs;
        if (phase == Phase.REPAIRING) {
            phase = Phase.RECHECKING;
        }
        resetAttempts();
    }

    private void resetAttempts() {
        patchedFrom.clear();
        failedPeers.clear();
        peerCursors.clear();
    }

    private boolean isDamaged() {
        return phase != Phase.SCANNING;
    }

    boolean isDone() {
        return phase == Phase.SCANNING && resumeOffset.isEmpty() && local.isDone();
    }

    PartitionId id() {
        return id;
    }

    ScrubProgress.Point point() {
        return new ScrubProgress.Point(id, local.offset, isDamaged() ? damageEnd : 0);
    }
}
