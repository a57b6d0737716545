package io.lograft.broker.controller;

import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Detects a stalled voter of the metadata quorum, and decides how to react. A voter is stalled if it responds to the
 * Raft leader, but has lacked committed entries for the stall timeout without advancing. A voter advances if its match
 * or commit index rises, or if it has everything that the leader has committed.
 *
 * <p>Only the leader can distinguish a stalled voter from one that is down. It announces stalls to the other voters, so
 * that the next leader already knows of them.
 *
 * <p>On a stall, the leader raises an alarm and transfers its leadership, because a new leader finds out afresh which
 * entries the voter has. This happens at most once for each stall, so that two leaders do not keep swapping. If the
 * voter is still stalled one timeout after the term has changed or the transfer has failed, a log message tells the
 * operator to replace it.
 *
 * <pre>
 * voter stalls ──▶ alarm and leadership transfer ──still stalled──▶ operator must replace the voter
 * </pre>
 *
 * <p>Times are monotonic milliseconds. Owned by: controller loop.
 */
final class StalledVoterMonitor {
    /** An action; only a leader has any. */
    sealed interface Effect {
        /** The voter is stalled. */
        record Alarm(BrokerId voter, long matchIndex, long commitIndex) implements Effect {}

        /** The leadership should move to a voter other than the stalled one. */
        record TransferLeadership(BrokerId stalled) implements Effect {}

        /** The voter is still stalled after a leadership transfer, and must be replaced. */
        record ReplacementNeeded(BrokerId voter) implements Effect {}

        /** The voter's log advances again. */
        record Recovered(BrokerId voter) implements Effect {}

        /** The voter does not respond. */
        record Silent(BrokerId voter) implements Effect {}

        /** The voter responds again. */
        record RespondsAgain(BrokerId voter) implements Effect {}
    }

    private static final long NO_TERM = -1;

    private enum Stage {
        FINE,
        ALARMED,
        TO_BE_REPLACED
    }

    private static final class Track {
        private long index = -1;
        private long lackingSinceMs;
        private Stage stage = Stage.FINE;
        private long alarmTerm;
        private long alarmMs;
        private boolean isSilent;

        private Track(long nowMs) {
            lackingSinceMs = nowMs;
        }
    }

    private final long stallMs;
    private final NavigableMap<String, Track> tracks = new TreeMap<>();
    private NavigableSet<BrokerId> stalled = new TreeSet<>();
    private Set<BrokerId> announced = Set.of();

    StalledVoterMonitor(long stallMs) {
        this.stallMs = stallMs;
    }

    /** Records the voters that the leader has announced as stalled. */
    void stalledAnnounced(Set<BrokerId> standing) {
        announced = standing;
    }

    /** Checks the quorum's status, and returns the effects. Must be called about once a second. */
    List<Effect> observe(QuorumStatus status, boolean isLeader, long nowMs) {
        List<Effect> effects = new ArrayList<>();
        NavigableSet<BrokerId> standing = new TreeSet<>();
        tracks.keySet()
                .retainAll(status.voters().stream()
                        .map(voter -> voter.voter().raftId())
                        .toList());
        // A deposed leader learns of that a little later, and hears from no voter meanwhile.
        boolean isStillLeader = isLeader && status.isOfLeader();
        for (QuorumStatus.VoterStatus voter : status.voters()) {
            Track track = tracks.computeIfAbsent(voter.voter().raftId(), id -> new Track(nowMs));
            if (isStillLeader) {
                checkContact(track, voter, effects);
                checkProgress(track, voter, status, nowMs, effects);
            } else {
                adoptAnnounced(track, voter, nowMs);
            }
            if (track.stage != Stage.FINE) {
                standing.add(voter.broker());
            }
        }
        stalled = standing;
        return effects;
    }

    /** Returns the stalled voters. */
    NavigableSet<BrokerId> stalled() {
        return stalled;
    }

    private void adoptAnnounced(Track track, QuorumStatus.VoterStatus voter, long nowMs) {
        track.index = indexOf(voter);
        track.lackingSinceMs = nowMs;
        track.isSilent = false;
        if (!announced.contains(voter.broker())) {
            track.stage = Stage.FINE;
        } else if (track.stage == Stage.FINE) {
            track.stage = Stage.ALARMED;
            track.alarmTerm = NO_TERM;
        }
    }

    private static long indexOf(QuorumStatus.VoterStatus voter) {
        return Math.max(voter.matchIndex(), voter.commitIndex());
    }

    private static void checkContact(Track track, QuorumStatus.VoterStatus voter, List<Effect> effects) {
        if (track.isSilent == voter.isInContact()) {
            track.isSilent = !voter.isInContact();
            effects.add(track.isSilent ? new Effect.Silent(voter.broker()) : new Effect.RespondsAgain(voter.broker()));
        }
    }

    private void checkProgress(
            Track track, QuorumStatus.VoterStatus voter, QuorumStatus status, long nowMs, List<Effect> effects) {
        long index = indexOf(voter);
        // A silent voter is not stalled: it is down or cut off, which needs another remedy.
        if (index > track.index || index >= status.commitIndex() || track.isSilent) {
            track.index = Math.max(index, track.index);
            track.lackingSinceMs = nowMs;
            if (track.stage != Stage.FINE && !track.isSilent) {
                track.stage = Stage.FINE;
                effects.add(new Effect.Recovered(voter.broker()));
            }
            return;
        }
        switch (track.stage) {
            case FINE -> {
                if (nowMs - track.lackingSinceMs >= stallMs) {
                    track.stage = Stage.ALARMED;
                    track.alarmTerm = status.term();
                    track.alarmMs = nowMs;
                    effects.add(new Effect.Alarm(voter.broker(), voter.matchIndex(), status.commitIndex()));
                    effects.add(new Effect.TransferLeadership(voter.broker()));
                }
            }
            case ALARMED -> {
                if (status.term() != track.alarmTerm) {
                    // The new leader gets its time.
                    track.alarmTerm = status.term();
                    track.alarmMs = nowMs;
                } else if (nowMs - track.alarmMs >= stallMs) {
                    track.stage = Stage.TO_BE_REPLACED;
                    effects.add(new Effect.ReplacementNeeded(voter.broker()));
                }
            }
            case TO_BE_REPLACED -> {}
        }
    }
}
