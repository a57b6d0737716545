package io.lograft.broker.remote.task;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.invariant.Check;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.remote.metrics.RemoteStorageMetric;
import io.lograft.broker.remote.task.ClusterTask.RunResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background tasks that only one broker of the cluster should run ({@link ClusterTask}), while this broker is
 * {@linkplain ClusterImage#taskOwner the chosen one}. It notifies each task when the broker gains or loses that role,
 * schedules its runs with backoff, and measures how long its work has been unfinished.
 *
 * <p>Owned by: its event loop, except for {@link #start} and {@link #lagMs}, which any thread may call.
 */
public final class ClusterTaskRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTaskRunner.class);
    private static final long NOT_BEHIND = Long.MAX_VALUE;

    private final BrokerId self;
    private final Supplier<ClusterImage> metadata;
    private final EventLoop loop;
    private final BrokerMetrics metrics;
    private final Map<ClusterTask, ScheduledTask> tasks = new ConcurrentHashMap<>();

    public ClusterTaskRunner(BrokerId self, Supplier<ClusterImage> metadata, EventLoop loop, BrokerMetrics metrics) {
        this.self = self;
        this.metadata = metadata;
        this.loop = loop;
        this.metrics = metrics;
    }

    /** Schedules the task until the loop is closed. */
    public void start(ClusterTask task) {
        ScheduledTask scheduled = new ScheduledTask(task);
        boolean isNew = tasks.putIfAbsent(task, scheduled) == null;
        Check.that(isNew, "the cluster task " + task.name() + " is started twice");
        metrics.register(RemoteStorageMetric.CLUSTER_TASK_LAG, task.name(), () -> lagMs(task) / 1_000.0);
        loop.scheduleEvery(task.schedule().tickMs(), scheduled::tick);
    }

    /** Gives a started task an extra tick now. */
    public void tickNow(ClusterTask task) {
        tasks.get(task).tick();
    }

    /** Elects or resigns a started task without waiting for its next tick, and returns true if this broker owns it. */
    public boolean updateOwnership(ClusterTask task, ClusterImage image) {
        return tasks.get(task).updateOwnership(image);
    }

    /** Returns for how long this broker has worked on the task without finishing, or 0 if it does not own the task. */
    public long lagMs(ClusterTask task) {
        ScheduledTask scheduled = tasks.get(task);
        long sinceMs = scheduled == null ? NOT_BEHIND : scheduled.behindSinceMs;
        return sinceMs == NOT_BEHIND ? 0 : loop.clock().nowMs() - sinceMs;
    }

    /** The runner's state for one task. */
    private final class ScheduledTask {
        private final ClusterTask task;
        private boolean isOwner;
        private boolean isRunning;
        private long nextRunMs = Long.MIN_VALUE;

        /** The delay after the last run if that was unfinished, and otherwise 0. */
        private long backoffMs;

        /** When the first run since the last finished one began. Always {@code NOT_BEHIND} on other brokers than the owner. */
        private volatile long behindSinceMs = NOT_BEHIND;

        ScheduledTask(ClusterTask task) {
            this.task = task;
        }

        void tick() {
            ClusterImage image = metadata.get();
            task.observe(image);
            if (updateOwnership(image) && !isRunning && loop.clock().nowMs() >= nextRunMs) {
                run(image);
            }
        }

        boolean updateOwnership(ClusterImage image) {
            boolean wasOwner = isOwner;
            isOwner = task.isEnabled(image) && image.isTaskOwner(self);
            if (isOwner && !wasOwner) {
                behindSinceMs = isRunning ? loop.clock().nowMs() : NOT_BEHIND;
                task.onElected(image);
            } else if (wasOwner && !isOwner) {
                behindSinceMs = NOT_BEHIND;
                task.onResigned();
            }
            return isOwner;
        }

        private void run(ClusterImage image) {
            isRunning = true;
            if (behindSinceMs == NOT_BEHIND) {
                behindSinceMs = loop.clock().nowMs();
            }
            CompletableFuture<RunResult> run = task.run(image).exceptionally(failure -> {
                LOG.warn("the cluster task {} has failed", task.name(), failure);
                return RunResult.UNFINISHED;
            });
            if (run.isDone()) {
                scheduleNextRun(run.join());
            } else {
                run.thenAccept(result -> loop.execute(() -> scheduleNextRun(result)));
            }
        }

        private void scheduleNextRun(RunResult result) {
            isRunning = false;
            long nowMs = loop.clock().nowMs();
            if (result == RunResult.UNFINISHED) {
                backoffMs = task.schedule().backoff().afterMs(backoffMs);
                nextRunMs = nowMs + backoffMs;
            } else {
                backoffMs = 0;
                behindSinceMs = NOT_BEHIND;
                nextRunMs = result == RunResult.DONE ? nowMs + task.schedule().intervalMs() : nowMs;
            }
        }
    }
}
