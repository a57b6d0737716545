package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.ReadView;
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
 * Delays retention on a partition until its queues have dead-lettered the expired records that they have not finished.
 * A new leader does not know which queues read the partition, so it polls all that have a dead-letter topic. The delay
 * is bounded, because retention protects the disk.
 *
 * <p>Owned by: one of the queues' loops, but for the methods of {@link RetentionHold}.
 */
final class QueueHold implements RetentionHold {
    private static final Logger LOG = LoggerFactory.getLogger(QueueHold.class);
    private static final long ASK_EVERY_MS = 500;
    private static final long STANDSTILL_MS_MAX = 300_000;
    private static final long WAIT_MS_MAX = 3_600_000;

    /** A queue needs no record below {@code startOffset}. The count grows while it writes dead letters. */
    record Answer(long startOffset, long givenUpCount) {
        static final Answer UNKNOWN = new Answer(0, 0);
        static final Answer NO_READER = new Answer(Long.MAX_VALUE, 0);
    }

    /** Offsets may be used again in a later leader epoch. */
    private record Release(int epoch, long offset) {}

    private final QueueContext context;
    private final PartitionRuntime partition;
    private final Supplier<List<String>> queues;
    private final EventLoop loop;
    private volatile Release release = new Release(-1, 0);
    private volatile long expiredBelow;
    private boolean isWaiting;

    QueueHold(QueueContext context, PartitionRuntime partition, Supplier<List<String>> queues) {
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
        ReadView view = partition.view();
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
        private final SortedMap<String, Answer> awaited = new TreeMap<>();
        private final Set<String> asked = new HashSet<>();
        private long progressMs = beganMs;

        Wait() {
            queues.get().forEach(queue -> awaited.put(queue, Answer.UNKNOWN));
        }

        void step() {
            ReadView view = partition.view();
            if (!view.isLeader() || view.leaderEpoch() != epoch || expiredBelow < target) {
                isWaiting = false;
                return;
            }
            awaited.keySet().retainAll(new HashSet<>(queues.get()));
            awaited.values().removeIf(answer -> answer.startOffset() >= target);
            release = new Release(
                    epoch,
                    awaited.values().stream()
                            .mapToLong(Answer::startOffset)
                            .min()
                            .orElse(target));
            long nowMs = loop.clock().nowMs();
            if (awaited.isEmpty()) {
                isWaiting = false;
            } else if (nowMs - progressMs >= STANDSTILL_MS_MAX || nowMs - beganMs >= WAIT_MS_MAX) {
                LOG.warn(
                        "{}: retention waits no longer for the dead letters of the queues {}",
                        partition.name(),
                        awaited.keySet());
                release = new Release(epoch, expiredBelow);
                isWaiting = false;
            } else {
                awaited.keySet().forEach(this::ask);
                loop.schedule(ASK_EVERY_MS, this::step);
            }
        }

        private void ask(String queue) {
            if (asked.add(queue)) {
                QueueScheduler.execute(
                        context,
                        queue,
                        scheduler -> giveUp(scheduler, false, answer -> loop.execute(() -> answered(queue, answer))));
            }
        }

        /** On the queue's loop. A queue starts here if it has records that no worker has asked for yet. */
        private void giveUp(QueueScheduler queue, boolean starts, Consumer<Answer> answer) {
            queue.withState(partition.id(), starts, (loaded, time) -> loaded.giveUpBelow(target, time, answer), why -> {
                if (why.code() != ErrorCode.NONE) {
                    answer.accept(Answer.UNKNOWN);
                } else if (queue.statusBeforeStart(partition.id()).lag() > 0) {
                    giveUp(queue, true, answer);
                } else {
                    answer.accept(Answer.NO_READER);
                }
            });
        }

        private void answered(String queue, Answer answer) {
            asked.remove(queue);
            if (!answer.equals(Answer.UNKNOWN) && !answer.equals(awaited.replace(queue, answer))) {
                progressMs = loop.clock().nowMs();
            }
        }
    }
}
