package io.lograft.broker.remote.restore;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.remote.task.ClusterTask;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Backoff;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Resumes a cluster restore that has made no progress for 30 seconds, because the broker that ran it has probably died.
 * If that broker is still at work, no harm is done: the two brokers only repeat each other's steps. Owned by: the loop
 * that runs the cluster's tasks.
 */
final class StalledRestoreResumeTask implements ClusterTask {
    private static final long ABANDONED_AFTER_MS = 30_000;
    private static final Schedule SCHEDULE = new Schedule(5_000, 0, new Backoff(60_000, 600_000));

    private record Progress(int topicCount, int logCount) {}

    private final ClusterRestore restore;
    private final Clock clock;

    /** Empty unless the cluster has an unfinished restore that does not run on this broker. */
    private Optional<Progress> progress = Optional.empty();

    private long progressMs;

    StalledRestoreResumeTask(ClusterRestore restore, Clock clock) {
        this.restore = restore;
        this.clock = clock;
    }

    @Override
    public String name() {
        return "abandoned_restore";
    }

    @Override
    public Schedule schedule() {
        return SCHEDULE;
    }

    @Override
    public void observe(ClusterImage image) {
        Optional<Progress> current = image.remote().isBeingRestored() && !restore.isRunning()
                ? Optional.of(new Progress(
                        image.topics().size(), image.remote().logs().size()))
                : Optional.empty();
        if (current.isEmpty() || !current.equals(progress)) {
            progress = current;
            progressMs = clock.nowMs();
        }
    }

    @Override
    public boolean isEnabled(ClusterImage image) {
        return image.remote().isBeingRestored();
    }

    @Override
    public CompletableFuture<RunResult> run(ClusterImage image) {
        if (clock.nowMs() - progressMs < ABANDONED_AFTER_MS) {
            return CompletableFuture.completedFuture(RunResult.IDLE);
        }
        return restore.continueWithoutCaller();
    }
}
