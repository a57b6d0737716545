package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.replica.runtime.RetentionHold;
import io.lograft.model.ErrorCode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays retention on a partition until the queues that read it have written the unacknowledged records that retention
 * would delete to their dead-letter topics. A new leader does not know which queues read the partition, so it queries
 * every queue that is configured to dead-letter expired records. The delay is bounded, because retention keeps the disk
 * from filling.
 *
 * <p>Owned by: one of the event loops that run queues, except for the methods of {@link RetentionHold}.
 */
final class QueueRetentionHold implements RetentionHold {
    private static final Logger LOG = LoggerFactory.getLogger(QueueRetentionHold.class);
    private static final long POLL_INTERVAL_MS = 500;
    private static final long NO_PROGRESS_MS_MAX = 300_000;
    private static final long WAIT_MS_MAX = 3_600_000;

    /** A queue needs no record below {@code startOffset}. The count grows while it writes dead letters. */
    record Progress(long startOffset, long givenUpCount) {
        static final Progress UNKNOWN = new Progress(0, 0);
        static final Progress NO_READER = new Progress(Long.MAX_VALUE, 0);
    }

    /** Offsets may be used again in a later leader epoch. */
    private record Release(int epoch, long offset) {}

    private final QueueContext context;
    private final ReplicaRuntime partition;
    private final Supplier<List<String>> queues;
    private final EventLoop loop;
    private volatile Release release = new Release(-1, 0);
    private volatile long expiredBelow;
    private boolean isWaiting;

    QueueRetentionHold(QueueContext context, ReplicaRuntime partition, Supplier<List<String>> queues) {
        this.context = context;
        this.partition = partition;
        this.queues = queues;
        this.loop = context.loopOf(partition.name());
    }

    @Override
    public long heldFrom() {
        if (queues.get().isEmpty()) {
            return Long.MAX_VALUE;
        }
        ReplicaReadBounds view = partition.view();
        Release last = release;
        return Math.max(view.logStartOffset(), last.epoch() == view.leaderEpoch() ? last.offset() : 0);
    }

    @Override
    public void expiredBelow(long offset) {
        expiredBelow = offset;
        if (offset > heldFrom()) {
            loop.execute(() -> {
                if (!isWaiting) {
                    isWaiting = true;
                    new Wait().step();
                }
            });
        }
    }

    /** One wait, which covers the records that had expired when it began. */
    private final class Wait {
        private final int epoch = partition.view().leaderEpoch();
        private final long target = expiredBelow;
        private final long beganMs = loop.clock().nowMs();
        private final SortedMap<String, Progress> awaited = new TreeMap<>();
        private final Set<String> inFlight = new HashSet<>();
        private long progressMs = beganMs;

        Wait() {
            queues.get().forEach(queue -> awaited.put(queue, Progress.UNKNOWN));
        }

        void step() {
            ReplicaReadBounds view = partition.view();
            if (!view.isLeader() || view.leaderEpoch() != epoch || expiredBelow < target) {
                isWaiting = false;
                return;
            }
            awaited.keySet().retainAll(new HashSet<>(queues.get()));
            awaited.values().removeIf(progress -> progress.startOffset() >= target);
            release = new Release(
                    epoch,
                    awaited.values().stream()
                            .mapToLong(Progress::startOffset)
                            .min()
                            .orElse(target));
            long nowMs = loop.clock().nowMs();
            if (awaited.isEmpty()) {
                isWaiting = false;
            } else if (nowMs - progressMs >= NO_PROGRESS_MS_MAX || nowMs - beganMs >= WAIT_MS_MAX) {
                LOG.warn(
                        "{}: retention waits no longer for the dead letters of the queues {}",
                        partition.name(),
                        awaited.keySet());
                release = new Release(epoch, expiredBelow);
                isWaiting = false;
            } else {
                awaited.keySet().forEach(this::poll);
                loop.schedule(POLL_INTERVAL_MS, this::step);
            }
        }

        private void poll(String queue) {
            if (inFlight.add(queue)) {
                QueueScheduler.execute(
                        context,
                        queue,
                        scheduler ->
                                giveUp(scheduler, false, progress -> loop.execute(() -> onProgress(queue, progress))));
            }
        }

        /** On the queue's loop. A queue starts here if it has records that no worker has asked for yet. */
        private void giveUp(QueueScheduler queue, boolean starts, Consumer<Progress> progress) {
            queue.withState(
                    partition.id(), starts, (loaded, time) -> loaded.giveUpBelow(target, time, progress), why -> {
                        if (why.code() != ErrorCode.NONE) {
                            progress.accept(Progress.UNKNOWN);
                        } else if (QueueReports.lag(queue.statusBeforeStart(partition.id())) > 0) {
                            giveUp(queue, true, progress);
                        } else {
                            progress.accept(Progress.NO_READER);
                        }
                    });
        }

        private void onProgress(String queue, Progress progress) {
            inFlight.remove(queue);
            if (!progress.equals(Progress.UNKNOWN) && !progress.equals(awaited.replace(queue, progress))) {
                progressMs = loop.clock().nowMs();
            }
        }
    }
}
