package io.lograft.it.queues;

import io.lograft.it.queues.QueueHistory.Job;
import io.lograft.it.queues.QueueHistory.Turn;
import io.lograft.it.queues.QueueHistory.Verdict;
import io.lograft.testing.TestSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Decides how each job goes, and keeps the history. Safe for use by several threads. */
final class JobBoard {
    static final String STUCK_KEY = "stuck";
    static final Duration LEASE = Duration.ofSeconds(4);

    private static final int WORK_MS_MAX = 10;
    private static final int TURNS_PER_STALL = 1_500;

    private final Random random = new Random(TestSeeds.one());
    private final List<Job> jobs = new ArrayList<>();
    private final List<Turn> turns = new ArrayList<>();
    private final Set<Job> accepted = new HashSet<>();
    private final Map<String, Long> confirmedByWorker = new HashMap<>();
    private volatile boolean isMended;

    /** A turn whose verdict is still to be sent. {@code confirm} is called once that is stored. */
    record Done(Verdict verdict, Runnable confirm) {}

    synchronized void acknowledged(Job job) {
        jobs.add(job);
    }

    /** Takes a moment, and now and then longer than a lease. */
    Done work(Job job, String worker, int attempt) {
        long begunAtMs = System.currentTimeMillis();
        Duration time = random.nextInt(TURNS_PER_STALL) == 0
                ? LEASE.plusSeconds(1)
                : Duration.ofMillis(random.nextInt(WORK_MS_MAX));
        LockSupport.parkNanos(time.toNanos());
        Verdict verdict = verdict(job, attempt);
        int index = add(new Turn(job, worker, attempt, begunAtMs, System.currentTimeMillis(), verdict, Turn.NEVER));
        return new Done(verdict, () -> confirm(index));
    }

    /** Of 200 jobs one always fails, four are rejected, and fifteen fail once. */
    private Verdict verdict(Job job, int attempt) {
        if (job.key().equals(STUCK_KEY) && !isMended) {
            return Verdict.POSTPONE;
        }
        int lot = job.number() % 200;
        if (lot == 0 || (lot >= 5 && lot < 20 && attempt == 1)) {
            return Verdict.RETRY;
        }
        return lot < 5 ? Verdict.REJECT : Verdict.ACCEPT;
    }

    private synchronized int add(Turn turn) {
        turns.add(turn);
        if (turn.verdict() == Verdict.ACCEPT) {
            accepted.add(turn.job());
        }
        return turns.size() - 1;
    }

    private synchronized void confirm(int index) {
        Turn turn = turns.get(index);
        turns.set(index, turn.confirmed(System.currentTimeMillis()));
        confirmedByWorker.merge(turn.worker(), 1L, Long::sum);
    }

    /** The stuck key works from now on. */
    void fixKey() {
        isMended = true;
    }

    synchronized long confirmedCount(String worker) {
        return confirmedByWorker.getOrDefault(worker, 0L);
    }

    synchronized List<Job> unaccepted() {
        return jobs.stream().filter(job -> !accepted.contains(job)).toList();
    }

    synchronized QueueHistory history(List<Job> deadLetters) {
        return new QueueHistory(List.copyOf(jobs), List.copyOf(turns), deadLetters);
    }

    /** A record's value is the job's number and its due time. */
    static String valueOf(Job job) {
        return job.number() + " " + job.dueMs();
    }

    static Job jobOf(String key, String value) {
        int space = value.indexOf(' ');
        return new Job(Integer.parseInt(value.substring(0, space)), key, Long.parseLong(value.substring(space + 1)));
    }
}
