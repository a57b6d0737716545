package io.lograft.broker.host.scrub;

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
 * The scrub's way through one replica. At damage it tries the remedies in this order:
 *
 * <ol>
 * <li>A patch from each live peer. That drops nothing, so it also heals replicas that are all damaged in different places.
 * <li>A refill, once an in-sync peer has verified its whole log, and if writes continue without this replica.
 * <li>A pause, after which it begins again. The replica continues to serve what is intact. The pause ends early if the peers
 *     change, or if the damaged records are deleted.
 * </ol>
 */
final class ScrubWalk {
    private static final Backoff RETRIES = new Backoff(10_000, 3_600_000);

    /** A way through one log. It ends where the log ended at first, because a log may grow faster than it is read. */
    private static final class Stretch {
        private long offset;
        private long endOffset = Long.MAX_VALUE;

        void advance(long nextOffset, long logEndOffset) {
            offset = nextOffset;
            endOffset = Math.min(endOffset, logEndOffset);
        }

        boolean isOver() {
            return offset >= endOffset;
        }
    }

    /** All that could make another attempt end differently. */
    private record Situation(ScrubFacts.Others others, boolean isPlaceDeleted) {}

    private final PartitionId id;
    private final Stretch own = new Stretch();
    private final Set<BrokerId> patchedFrom = new HashSet<>();
    private final Set<BrokerId> unsound = new HashSet<>();
    private final Map<BrokerId, Stretch> surveys = new HashMap<>();
    /** Where it continues after a detour. */
    private OptionalLong resumeOffset = OptionalLong.empty();
    /** Null before the first step. */
    private Situation situation;

    private boolean isDamaged;
    private long damageEnd;
    private boolean needsRemedy;
    private long pauseMs;
    private long dueMs = Long.MIN_VALUE;

    ScrubWalk(ScrubProgress.Point point) {
        id = point.id();
        own.offset = point.offset();
        isDamaged = point.isDamaged();
        damageEnd = point.damageEnd();
    }

    /** Empty while it pauses. */
    Optional<ScrubStep> next(ScrubFacts.Others others, long startOffset, long nowMs) {
        Situation now = new Situation(others, own.offset < startOffset);
        if (!now.equals(situation)) {
            situation = now;
            dueMs = Long.MIN_VALUE;
        }
        if (nowMs < dueMs) {
            return Optional.empty();
        }
        if (!needsRemedy) {
            return Optional.of(new ScrubStep.Verify(id, own.offset));
        }
        for (BrokerId peer : others.live()) {
            if (patchedFrom.add(peer)) {
                // The next verification shows whether the patch has helped.
                needsRemedy = false;
                return Optional.of(new ScrubStep.Patch(id, own.offset, peer));
            }
        }
        for (BrokerId peer : others.standIns()) {
            Stretch survey = surveys.computeIfAbsent(peer, absent -> new Stretch());
            if (survey.isOver()) {
                pause(nowMs);
                return Optional.of(new ScrubStep.Refill(id, own.offset));
            }
            if (!unsound.contains(peer)) {
                return Optional.of(new ScrubStep.Survey(id, survey.offset, peer));
            }
        }
        pause(nowMs);
        return Optional.empty();
    }

    /** Looks at this offset next, and then continues where it was. */
    void detourTo(long offset) {
        dueMs = Long.MIN_VALUE;
        if (isDamaged && own.offset <= offset && offset < damageEnd) {
            return;
        }
        resumeOffset = OptionalLong.of(resumeOffset.orElse(own.offset));
        own.offset = offset;
        isDamaged = false;
        forgetAttempts();
    }

    void verified(long nextOffset, long logEndOffset) {
        own.advance(resumeOffset.orElse(nextOffset), logEndOffset);
        resumeOffset = OptionalLong.empty();
        isDamaged = false;
        pauseMs = 0;
        forgetAttempts();
    }

    /** True if the damage is news. */
    boolean damaged(long offset, long end) {
        boolean isNews = !isDamaged || offset != own.offset;
        if (isNews) {
            forgetAttempts();
        }
        own.offset = offset;
        damageEnd = end;
        isDamaged = true;
        needsRemedy = true;
        return isNews;
    }

    void surveyed(BrokerId peer, long nextOffset, long logEndOffset) {
        surveys.get(peer).advance(nextOffset, logEndOffset);
    }

    void surveyFailed(BrokerId peer) {
        unsound.add(peer);
    }

    void pause(long nowMs) {
        pauseMs = RETRIES.afterMs(pauseMs);
        dueMs = nowMs + pauseMs;
        forgetAttempts();
    }

    private void forgetAttempts() {
        needsRemedy = false;
        patchedFrom.clear();
        unsound.clear();
        surveys.clear();
    }

    boolean isOver() {
        return !isDamaged && resumeOffset.isEmpty() && own.isOver();
    }

    PartitionId id() {
        return id;
    }

    ScrubProgress.Point point() {
        return new ScrubProgress.Point(id, own.offset, isDamaged ? damageEnd : 0);
    }
}
