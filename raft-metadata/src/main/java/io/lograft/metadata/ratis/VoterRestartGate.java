package io.lograft.metadata.ratis;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when a restarted voter may take part in the metadata quorum again. Raft assumes that a voter remembers its
 * votes and the entries that it has acknowledged. A disk may have lost them unnoticed, as when an old copy replaces it.
 * So the voter first learns from the others how far it may have come, which is its <em>floor</em>:
 *
 * <ol>
 *   <li>It asks the other voters for their terms and last entries, until every possible majority has one that has
 *       answered. Meanwhile it neither votes, nor runs for leader, nor follows one.
 *   <li>It then acts as if it had the highest of these terms and entries. It follows a leader, and votes for a
 *       candidate whose log reaches the floor.
 *   <li>Once its own log reaches the floor, it may run for leader.
 * </ol>
 *
 * <p>The gate only withholds votes and acknowledgements, which Raft always allows. A voter that has not answered for
 * the configured wait is ignored, unless this voter knows that it has lost entries.
 *
 * <p>Pure. Times are monotonic milliseconds. Owned by: {@link VoterRestartGateRuntime}, under its lock.
 */
final class VoterRestartGate {
    /** Why a voter's own state is not believed. */
    enum Doubt {
        /** It starts for the first time, so it has nothing to forget. */
        NONE,
        /** Its files look whole. */
        RESTART,
        /** Its files show that entries are missing. */
        LOSS
    }

    /** The last entry of a log. Entries are ordered as Raft compares logs. */
    record LastEntry(long term, long index) implements Comparable<LastEntry> {
        static final LastEntry NONE = new LastEntry(0, -1);
        private static final Comparator<LastEntry> ORDER =
                Comparator.comparingLong(LastEntry::term).thenComparingLong(LastEntry::index);

        @Override
        public int compareTo(LastEntry other) {
            return ORDER.compare(this, other);
        }

        boolean reaches(LastEntry other) {
            return other.term == 0 || compareTo(other) >= 0;
        }
    }

    /** How far a voter has come. */
    record Progress(long term, LastEntry lastEntry) {
        static final Progress NONE = new Progress(0, LastEntry.NONE);

        Progress max(Progress other) {
            return new Progress(Math.max(term, other.term), Collections.max(List.of(lastEntry, other.lastEntry)));
        }
    }

    /** A voter's first answer, which covers all that this voter has done before its restart. */
    private record Answer(Progress first, long heardMs) {}

    /** A leader whose requests have been refused without a pause. */
    private record RefusedLeader(long term, long sinceMs, long lastMs) {}

    private final Doubt doubt;
    private final QuorumTimings timings;
    private final long startMs;
    private final Map<String, Answer> answers = new HashMap<>();
    private Optional<Progress> floor;
    private Optional<RefusedLeader> refused = Optional.empty();
    private boolean isFloorFromLeader;
    private boolean isOpen;

    VoterRestartGate(Doubt doubt, QuorumTimings timings, long nowMs) {
        this.doubt = doubt;
        this.timings = timings;
        this.startMs = nowMs;
        this.isOpen = doubt == Doubt.NONE;
        this.floor = isOpen ? Optional.of(Progress.NONE) : Optional.empty();
    }

    void answered(String voter, Progress progress, long nowMs) {
        Answer earlier = answers.get(voter);
        answers.put(voter, new Answer(earlier == null ? progress : earlier.first(), nowMs));
    }

    /**
     * Advances the gate.
     *
     * @param voters as far as this voter knows them; empty if it has yet to be added
     */
    void update(String self, Set<String> voters, LastEntry own, long nowMs) {
        if (isOpen) {
            return;
        }
        boolean hasWaited = doubt == Doubt.RESTART && nowMs - startMs >= timings.restartWaitMs();
        if (hasWaited) {
            answers.values().removeIf(answer -> nowMs - answer.heardMs() > timings.restartWaitMs());
        }
        if (!isFloorFromLeader && (hasWaited || hasEnoughAnswers(self, voters))) {
            floor = Optional.of(answers.values().stream().map(Answer::first).reduce(Progress.NONE, Progress::max));
        }
        isOpen = floor.filter(known -> own.reaches(known.lastEntry())).isPresent();
    }

    /** Returns true if each majority that includes this voter also includes one that has answered. */
    private boolean hasEnoughAnswers(String self, Set<String> voters) {
        long otherCount = voters.stream().filter(voter -> !voter.equals(self)).count();
        long silentCount = voters.stream()
                .filter(voter -> !voter.equals(self) && !answers.containsKey(voter))
                .count();
        long majority = (otherCount + 1) / 2 + 1;
        return !voters.isEmpty() && (silentCount == 0 || silentCount + 1 < majority);
    }

    /**
     * Returns true if this voter may take a leader's entries. A refused leader that keeps leading has a majority without
     * this voter, because it would step down otherwise. Its progress then replaces the answers of the others.
     */
    boolean admitsLeader(long term, long commitIndex, long nowMs) {
        if (floor.filter(known -> term >= known.term()).isPresent()) {
            return true;
        }
        long sinceMs = refused.filter(leader -> leader.term() == term)
                .filter(leader -> nowMs - leader.lastMs() <= 2L * timings.electionMaxMs())
                .map(RefusedLeader::sinceMs)
                .orElse(nowMs);
        refused = Optional.of(new RefusedLeader(term, sinceMs, nowMs));
        if (nowMs - sinceMs < 6L * timings.electionMaxMs()) {
            return false;
        }
        floor = Optional.of(new Progress(term, new LastEntry(term, commitIndex)));
        isFloorFromLeader = true;
        return true;
    }

    /** Returns true if a candidate with this log may get this voter's pre-vote. */
    boolean admitsCandidate(LastEntry candidate) {
        return floor.filter(known -> candidate.reaches(known.lastEntry())).isPresent();
    }

    /** Returns true if this voter cannot have voted in the term before its restart. */
    boolean mayVoteIn(long term) {
        return floor.filter(known -> term > known.term()).isPresent();
    }

    /** Returns true once this voter's log has every entry that it may have acknowledged before its restart. */
    boolean isOpen() {
        return isOpen;
    }

    /**
     * Returns what this voter tells another that asks. One that has lost entries answers only once it knows its floor,
     * so that two damaged voters never confirm each other.
     */
    Optional<Progress> answer(Progress own) {
        return doubt == Doubt.LOSS && !isOpen ? floor.map(own::max) : Optional.of(own);
    }

    /** Returns the voters that this one waits for, because it does not know its floor yet. */
    List<String> awaited(String self, Set<String> voters) {
        return voters.stream()
                .filter(voter -> floor.isEmpty() && !voter.equals(self) && !answers.containsKey(voter))
                .sorted()
                .toList();
    }
}
