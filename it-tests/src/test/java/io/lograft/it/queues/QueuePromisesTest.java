package io.lograft.it.queues;

import static io.lograft.it.queues.QueueHistory.Verdict.ACCEPT;
import static io.lograft.it.queues.QueueHistory.Verdict.POSTPONE;
import static io.lograft.it.queues.QueueHistory.Verdict.REJECT;
import static io.lograft.it.queues.QueueHistory.Verdict.RETRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.queues.QueueHistory.Job;
import io.lograft.it.queues.QueueHistory.Turn;
import io.lograft.it.queues.QueueHistory.Verdict;
import io.lograft.it.queues.QueuePromises.Breach;
import io.lograft.it.queues.QueuePromises.BrokenPromise;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plants each broken promise in a small history. */
@Tag("faults")
@Tag("quick")
class QueuePromisesTest {
    private static final long BACKOFF_MS = 100;

    private final List<Job> jobs = new ArrayList<>();
    private final List<Turn> turns = new ArrayList<>();
    private final List<Job> deadLetters = new ArrayList<>();

    private Job job(String key, long dueMs) {
        jobs.add(new Job(jobs.size(), key, dueMs));
        return jobs.getLast();
    }

    /** A turn takes 10 ms, and its confirmation 10 ms more. */
    private void confirmed(Job job, int attempt, long atMs, Verdict verdict) {
        turns.add(new Turn(job, "worker-" + turns.size(), attempt, atMs, atMs + 10, verdict, atMs + 20));
    }

    private void unconfirmed(Job job, long atMs, Verdict verdict) {
        turns.add(new Turn(job, "worker-" + turns.size(), 1, atMs, atMs + 10, verdict, Turn.NEVER));
    }

    private Set<Breach> breaches() {
        return QueuePromises.check(new QueueHistory(jobs, turns, deadLetters), BACKOFF_MS).stream()
                .map(BrokenPromise::breach)
                .collect(Collectors.toSet());
    }

    @Test
    void retriesDelaysDeadLettersAndLateDeliveriesBreakNothing() {
        Job delayed = job("a", 900);
        Job retried = job("a", 0);
        Job rejected = job("a", 0);
        Job postponed = job("b", 0);
        confirmed(retried, 1, 0, RETRY);
        confirmed(retried, 2, 110, ACCEPT);
        confirmed(rejected, 1, 200, REJECT);
        unconfirmed(retried, 205, ACCEPT);
        unconfirmed(delayed, 900, ACCEPT);
        confirmed(postponed, 1, 0, POSTPONE);
        confirmed(postponed, 2, 30, ACCEPT);
        deadLetters.add(rejected);

        assertThat(breaches()).isEmpty();
    }

    @Test
    void aJobThatOnlyFailedIsLost() {
        confirmed(job("a", 0), 1, 0, RETRY);

        assertThat(breaches()).containsExactly(Breach.LOST);
    }

    @Test
    void aConfirmedRejectionNeedsItsDeadLetter() {
        Job job = job("a", 0);
        unconfirmed(job, 0, ACCEPT);
        confirmed(job, 2, 100, REJECT);

        assertThat(breaches()).containsExactly(Breach.LOST);
    }

    @Test
    void anAcceptanceIsConfirmedOnce() {
        Job job = job("a", 0);
        confirmed(job, 1, 0, ACCEPT);
        confirmed(job, 1, 15, ACCEPT);

        assertThat(breaches()).containsExactly(Breach.NOT_FINAL);
    }

    @Test
    void noDeliveryComesLongAfterAnAcceptance() {
        Job job = job("a", 0);
        confirmed(job, 1, 0, ACCEPT);
        unconfirmed(job, 100 + QueuePromises.UNDER_WAY_MS_MAX, ACCEPT);

        assertThat(breaches()).containsExactly(Breach.NOT_FINAL);
    }

    @Test
    void anAcceptedJobHasNoDeadLetter() {
        Job job = job("a", 0);
        confirmed(job, 1, 0, ACCEPT);
        deadLetters.add(job);

        assertThat(breaches()).containsExactly(Breach.NOT_FINAL);
    }

    @Test
    void aJobDoesNotBeginWhileAnEarlierOnePauses() {
        Job first = job("a", 0);
        confirmed(first, 1, 0, RETRY);
        unconfirmed(job("a", 0), 50, ACCEPT);
        confirmed(first, 2, 200, ACCEPT);

        assertThat(breaches()).containsExactly(Breach.OUT_OF_ORDER);
    }

    @Test
    void aJobDoesNotOvertakeOneThatDiesLater() {
        Job first = job("a", 0);
        confirmed(job("a", 0), 1, 0, ACCEPT);
        confirmed(first, 1, 100, REJECT);
        deadLetters.add(first);

        assertThat(breaches()).containsExactly(Breach.OUT_OF_ORDER);
    }

    @Test
    void aDelayedJobWaitsForTheWorkerOfItsKey() {
        confirmed(job("a", 0), 1, 100, ACCEPT);
        confirmed(job("a", 50), 1, 105, ACCEPT);

        assertThat(breaches()).containsExactly(Breach.TWO_WORKERS);
    }

    @Test
    void aDelayIsKept() {
        unconfirmed(job("a", 500), 499, ACCEPT);

        assertThat(breaches()).containsExactly(Breach.EARLY);
    }

    @Test
    void aPauseIsKept() {
        Job job = job("a", 0);
        confirmed(job, 1, 0, RETRY);
        confirmed(job, 2, 109, ACCEPT);

        assertThat(breaches()).containsExactly(Breach.EARLY);
    }

    @Test
    void aDeadLetterComesOnce() {
        Job job = job("a", 0);
        deadLetters.addAll(List.of(job, job));

        assertThat(breaches()).containsExactly(Breach.WRONG_DEAD_LETTER);
    }

    @Test
    void aDeadLetterKeepsItsKey() {
        deadLetters.add(new Job(job("a", 0).number(), "b", 0));

        assertThat(breaches()).containsExactlyInAnyOrder(Breach.WRONG_DEAD_LETTER, Breach.LOST);
    }
}
