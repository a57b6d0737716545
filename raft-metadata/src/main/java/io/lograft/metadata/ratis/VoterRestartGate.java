package io.lograft.metadata.ratis;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when a restarted voter may take part in the metadata quorum again. Raft assumes that a voter remembers its
 * votes and the entries that it has acknowledged. A disk may have lost them unnoticed, as when an old copy replaces it.
 * So the voter first learns from the others how far it may have come, which is its <em>floor</em>. {@link State} has the
 * steps.
 *
 * <p>The gate only withholds votes and acknowledgements, which Raft always allows. A voter that has not answered for
 * the configured wait is ignored, unless this voter knows that it has lost entries.
 *
 * <p>A voter that knows of a loss does not vouch for its log while a voter that may have the entries is away. Once all
 * voters are reachable, waiting gains nothing, and the best log among them becomes the floor. With at most one faulty disk,
 * that log has every committed entry. Only if all voters know of a loss does an operator have to decide.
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

    /** The steps of a restarted voter. It never returns to an earlier one. */
    private enum State {
        /**
         * It asks the others for their terms and last entries, until every possible majority has one that has answered. It
         * neither votes, nor runs for leader, nor follows one.
         */
        ASKING,
        /**
         * It acts as if it had the highest of these terms and entries. It follows a leader, and votes for a candidate whose
         * log reaches this floor.
         */
        BEHIND_ANSWERS,
        /** The same, but the floor is the progress of a leader that has a majority without this voter. */
        BEHIND_LEADER,
        /** Its own log reaches the floor, so it may run for leader. */
        OPEN
    }

    /** A leader steps down within two election timeouts of losing its majority. A longer pause may be a new leadership. */
    private static final long STEP_DOWN_TIMEOUTS = 2;

    /** A leader that lasts this many election timeouts has a majority, even if a busy machine delays its own check. */
    private static final long PROVEN_LEADER_TIMEOUTS = 3 * STEP_DOWN_TIMEOUTS;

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
    /** The voters that have declined to answer, because they know of a loss. */
    private final Set<String> declined = new HashSet<>();

    private State state;
    /** Unknown, and so not to be used, while ASKING. */
    private Progress floor = Progress.NONE;

    private Optional<RefusedLeader> refused = Optional.empty();
    /** Each other voter has answered or declined, and at least one has answered. */
    private boolean hasReachedAll;

    VoterRestartGate(Doubt doubt, QuorumTimings timings, long nowMs) {
        this.doubt = doubt;
        this.timings = timings;
        this.startMs = nowMs;
        this.state = doubt == Doubt.NONE ? State.OPEN : State.ASKING;
    }

    void declined(String voter) {
        declined.add(voter);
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
        if (state == State.OPEN) {
            return;
        }
        boolean hasWaited = doubt == Doubt.RESTART && nowMs - startMs >= timings.restartWaitMs();
        if (hasWaited) {
            answers.values().removeIf(answer -> nowMs - answer.heardMs() > timings.restartWaitMs());
        }
        hasReachedAll |= !answers.isEmpty() && unreached(self, voters).isEmpty();
        if (state != State.BEHIND_LEADER && (hasWaited || hasEnoughAnswers(self, voters))) {
            floor = bestAnswer();
            state = State.BEHIND_ANSWERS;
        }
        if (state != State.ASKING && own.reaches(floor.lastEntry())) {
            state = State.OPEN;
        }
    }

    private Progress bestAnswer() {
        return answers.values().stream().map(Answer::first).reduce(Progress.NONE, Progress::max);
    }

    private List<String> unreached(String self, Set<String> voters) {
        return voters.stream()
                .filter(voter -> !voter.equals(self) && !answers.containsKey(voter) && !declined.contains(voter))
                .sorted()
                .toList();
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
        if (state != State.ASKING && term >= floor.term()) {
            return true;
        }
        long sinceMs = refused.filter(leader -> leader.term() == term)
                .filter(leader -> nowMs - leader.lastMs() <= STEP_DOWN_TIMEOUTS * timings.electionMaxMs())
                .map(RefusedLeader::sinceMs)
                .orElse(nowMs);
        refused = Optional.of(new RefusedLeader(term, sinceMs, nowMs));
        if (nowMs - sinceMs < PROVEN_LEADER_TIMEOUTS * timings.electionMaxMs()) {
            return false;
        }
        floor = new Progress(term, new LastEntry(term, commitIndex));
        state = state == State.OPEN ? State.OPEN : State.BEHIND_LEADER;
        return true;
    }

    /** Returns true if a candidate with this log may get this voter's pre-vote. */
    boolean admitsCandidate(LastEntry candidate) {
        return state != State.ASKING && candidate.reaches(floor.lastEntry());
    }

    /** Returns true if this voter cannot have voted in the term before its restart. */
    boolean mayVoteIn(long term) {
        return state != State.ASKING && term > floor.term();
    }

    /** Returns true once this voter's log has every entry that it may have acknowledged before its restart. */
    boolean isOpen() {
        return state == State.OPEN;
    }

    /**
     * Returns what this voter tells another that asks, or empty if it declines. One that has lost entries adds what it has
     * learnt from the others, so that two damaged voters never confirm only each other.
     */
    Optional<Progress> answer(Progress own) {
        if (doubt != Doubt.LOSS) {
            return Optional.of(own);
        }
        return switch (state) {
            case ASKING -> hasReachedAll ? Optional.of(own.max(bestAnswer())) : Optional.empty();
            case BEHIND_ANSWERS, BEHIND_LEADER -> Optional.of(own.max(floor));
            case OPEN -> Optional.of(own);
        };
    }

    /** Returns the voters that this one waits for. One that has declined is not among them, as it waits for the same. */
    List<String> awaited(String self, Set<String> voters) {
        return state == State.ASKING ? unreached(self, voters) : List.of();
    }

    /** Returns true if no wait helps, because this voter and all others know of a loss. */
    boolean haveAllLostEntries(String self, Set<String> voters) {
        return doubt == Doubt.LOSS
                && state == State.ASKING
                && answers.isEmpty()
                && !declined.isEmpty()
                && unreached(self, voters).isEmpty();
    }
}
