package io.lograft.broker.host;

import java.io.IOException;
import java.util.Collection;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one task, such as opening or closing, on many partition logs in parallel, and writes a progress message about
 * once a second. Each instance is used once. Thread-safe.
 */
final class ParallelLogTaskRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ParallelLogTaskRunner.class);
    private static final long REPORT_INTERVAL_MS = 1_000;

    /** The work on one log. Any thread. */
    interface Work<T> {
        void run(T log) throws IOException;
    }

    /**
     * The threads of a round, and the words for its progress messages.
     *
     * @param verb as in "opened 3 of 10 partitions"
     * @param where the log directory
     */
    record Round(String verb, String where, Executor threads) {}

    private final Round round;
    private final int count;
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicLong lastReportNs = new AtomicLong(System.nanoTime());
    private final AtomicReference<IOException> failure = new AtomicReference<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private ParallelLogTaskRunner(Round round, int count) {
        this.round = round;
        this.count = count;
    }

    /** Runs the task on every log. Completes when all tasks have ended, with the first failure if there was one. */
    static <T> CompletableFuture<Void> run(Round round, Collection<T> logs, Work<T> work) {
        ParallelLogTaskRunner rounds = new ParallelLogTaskRunner(round, logs.size());
        if (logs.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        logs.forEach(log -> round.threads().execute(() -> rounds.one(log, work)));
        return rounds.finished;
    }

    private <T> void one(T log, Work<T> work) {
        boolean isReturned = false;
        try {
            work.run(log);
            isReturned = true;
        } catch (IOException failed) {
            failure.compareAndSet(null, failed);
            isReturned = true;
        } finally {
            if (!isReturned) {
                // The fatal handler gets the cause. The round must still complete, or its caller would wait forever.
                failure.compareAndSet(null, new IOException(log + " ended the round"));
            }
            ended();
        }
    }

    private void ended() {
        int now = done.incrementAndGet();
        if (now == count) {
            IOException failed = failure.get();
            if (failed == null) {
                finished.complete(null);
            } else {
                finished.completeExceptionally(failed);
            }
            return;
        }
        long reportedNs = lastReportNs.get();
        long nowNs = System.nanoTime();
        if (nowNs - reportedNs >= REPORT_INTERVAL_MS * 1_000_000 && lastReportNs.compareAndSet(reportedNs, nowNs)) {
            LOG.info(
                    "{}: {} {} of {} partitions",
                    round.where(),
                    round.verb(),
                    String.format(Locale.ROOT, "%,d", now),
                    String.format(Locale.ROOT, "%,d", count));
        }
    }
}
