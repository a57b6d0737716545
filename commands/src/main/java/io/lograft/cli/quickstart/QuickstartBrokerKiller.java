package io.lograft.cli.quickstart;

import io.lograft.cli.Deadline;
import io.lograft.cli.local.LocalCluster;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.IntPredicate;

/**
 * Kills a broker in the quickstart demo, and measures how long its partitions have no leader. It runs on its own thread
 * while the producer continues.
 */
final class QuickstartBrokerKiller implements Callable<Long> {
    /** Each poll takes CPU time from the brokers that are taking over. */
    private static final long POLL_MS = 20;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LocalCluster cluster;
    private final int brokerId;
    private final IntPredicate leadsSomething;

    /**
     * A kill that is yet to happen.
     *
     * @param leadsSomething asks the other brokers whether a broker leads a partition, or a partition has no leader
     */
    QuickstartBrokerKiller(LocalCluster cluster, int brokerId, IntPredicate leadsSomething) {
        this.cluster = cluster;
        this.brokerId = brokerId;
        this.leadsSomething = leadsSomething;
    }

    /** Returns how many milliseconds after the kill every partition had a leader again. */
    @Override
    public Long call() throws Exception {
        Deadline deadline = new Deadline(TIMEOUT);
        cluster.kill(brokerId);
        if (!deadline.until(() -> !leadsSomething.test(brokerId), POLL_MS)) {
            throw new IllegalStateException(
                    "after " + TIMEOUT.toSeconds() + " s there are partitions without a leader");
        }
        return deadline.elapsed().toMillis();
    }
}
