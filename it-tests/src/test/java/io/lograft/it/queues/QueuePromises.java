package io.lograft.it.queues;

import io.lograft.it.queues.QueueHistory.Job;
import io.lograft.it.queues.QueueHistory.Turn;
import io.lograft.it.queues.QueueHistory.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the broken promises in the history of a queue with key order.
 *
 * <p>A delivery may reach its worker after the lease has ended, and a worker cannot tell. So the checks that depend on a
 * lease look only at turns whose verdict was confirmed.
 */
final class QueuePromises {
    /** No delivery is under way for so long. */
    static final long UNDER_WAY_MS_MAX = 60_000;
    /** A new leader holds records back for so long. A longer turn may have lost its lease, and reclaimed it. */
    static final long HELD_BACK_MS = 1_000;

    enum Breach {
        LOST,
        NOT_FINAL,
        OUT_OF_ORDER,
        TWO_WORKERS,
        EARLY,
        WRONG_DEAD_LETTER
    }

    record BrokenPromise(Breach breach, String details) {}

    private final long backoffMs;
    private final Map<Job, List<Turn>> turnsOfJobs;
    private final Set<Job> dead = new HashSet<>();
    private final List<BrokenPromise> found = new ArrayList<>();

    private QueuePromises(QueueHistory history, long backoffMs) {
        this.backoffMs = backoffMs;
        this.turnsOfJobs = history.turns().stream().collect(Collectors.groupingBy(Turn::job));
    }

    /** {@code backoffMs} is the queue's shortest pause before a retry. */
    static List<BrokenPromise> check(QueueHistory history, long backoffMs) {
        QueuePromises promises = new QueuePromises(history, backoffMs);
        Set<Job> jobs = Set.copyOf(history.jobs());
        for (Job letter : history.deadLetters()) {
            promises.require(jobs.contains(letter), Breach.WRONG_DEAD_LETTER, "no record is like", letter);
            promises.require(promises.dead.add(letter), Breach.WRONG_DEAD_LETTER, "a second letter of", letter);
        }
        history.jobs().forEach(promises::checkJob);
        history.jobs().stream()
                .sorted(Comparator.comparingInt(Job::number))
                .collect(Collectors.groupingBy(Job::key))
                .values()
                .forEach(ofKey -> {
                    promises.checkOrder(ofKey);
                    promises.checkOneWorker(ofKey);
                });
        return promises.found;
    }

    private List<Turn> turns(Job job) {
        return turnsOfJobs.getOrDefault(job, List.of());
    }

    private void checkJob(Job job) {
        List<Turn> turns = turns(job);
        boolean isAccepted = turns.stream().anyMatch(turn -> turn.verdict() == Verdict.ACCEPT);
        require(isAccepted || dead.contains(job), Breach.LOST, "neither accepted nor dead:", job, turns);
        for (Turn turn : turns) {
            require(turn.begunAtMs() >= job.dueMs(), Breach.EARLY, "before its delay has ended:", turn);
            if (turn.isConfirmed()) {
                checkConfirmed(turn, turns);
            }
        }
    }

    private void checkConfirmed(Turn turn, List<Turn> turns) {
        boolean isDead = dead.contains(turn.job());
        require(turn.verdict() != Verdict.ACCEPT || !isDead, Breach.NOT_FINAL, "a dead letter after", turn);
        require(turn.verdict() != Verdict.REJECT || isDead, Breach.LOST, "no dead letter after", turn);
        // The load itself ends the pauses of the stuck key, as an operator would.
        boolean mustPause = turn.verdict() == Verdict.RETRY && !turn.job().key().equals(JobBoard.STUCK_KEY);
        for (Turn other : turns) {
            if (turn.verdict().isFinal() && !other.equals(turn)) {
                boolean isAgain = other.isConfirmed()
                        ? other.verdict().isFinal() || other.begunAtMs() > turn.confirmedAtMs()
                        : other.begunAtMs() > turn.confirmedAtMs() + UNDER_WAY_MS_MAX;
                require(!isAgain, Breach.NOT_FINAL, "delivered again:", turn, other);
            }
            if (mustPause && other.isConfirmed() && other.attempt() > turn.attempt()) {
                long pauseMs = other.begunAtMs() - turn.endedAtMs();
                require(pauseMs < 0 || pauseMs >= backoffMs, Breach.EARLY, "too short a pause:", turn, other);
            }
        }
    }

    /** A delayed job takes its turn when it is due, so it has no place in the order. */
    private void checkOrder(List<Job> ofKey) {
        List<Job> ordered = ofKey.stream().filter(job -> job.dueMs() == 0).toList();
        for (int i = 1; i < ordered.size(); i++) {
            Job earlier = ordered.get(i - 1);
            for (Turn turn : turns(ordered.get(i))) {
                // A job can also die of leases that no worker has seen.
                boolean isDone = dead.contains(earlier)
                        || turns(earlier).stream()
                                .anyMatch(before ->
                                        before.verdict() == Verdict.ACCEPT && before.endedAtMs() <= turn.begunAtMs());
                boolean isOvertaken = turns(earlier).stream()
                        .anyMatch(late -> late.isConfirmed() && late.begunAtMs() > turn.confirmedAtMs());
                require(isDone && !isOvertaken, Breach.OUT_OF_ORDER, "overtakes", turn, turns(earlier));
            }
        }
    }

    private void checkOneWorker(List<Job> ofKey) {
        List<Turn> held = ofKey.stream()
                .flatMap(job -> turns(job).stream())
                .filter(turn -> turn.isConfirmed() && turn.endedAtMs() - turn.begunAtMs() < HELD_BACK_MS)
                .sorted(Comparator.comparingLong(Turn::begunAtMs).thenComparingLong(Turn::endedAtMs))
                .toList();
        for (int i = 1; i < held.size(); i++) {
            Turn before = held.get(i - 1);
            require(before.endedAtMs() <= held.get(i).begunAtMs(), Breach.TWO_WORKERS, "at once:", before, held.get(i));
        }
    }

    private void require(boolean holds, Breach breach, String what, Object... evidence) {
        if (!holds) {
            found.add(new BrokenPromise(breach, what + " " + List.of(evidence)));
        }
    }
}
