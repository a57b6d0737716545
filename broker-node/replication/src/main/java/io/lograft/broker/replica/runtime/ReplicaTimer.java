package io.lograft.broker.replica.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ReplicaEvent;

/** Delivers a tick to a replica when its next deadline is due. Owned by: partition loop. */
final class ReplicaTimer {
    private final ReplicaContext context;
    private final PartitionReplica replica;
    private long dueMs = Long.MAX_VALUE;
    /** Null before the first one. */
    private EventLoop.Timer timer;

    private boolean isStopped;

    ReplicaTimer(ReplicaContext context, PartitionReplica replica) {
        this.context = context;
        this.replica = replica;
    }

    /** Sets the timer if the deadline has come closer. One that has moved away is noticed when the timer fires. */
    void update() {
        long deadlineMs = replica.nextDeadlineMs();
        if (deadlineMs < dueMs) {
            dueMs = deadlineMs;
            if (timer != null) {
                timer.cancel();
            }
            timer = context.loop().schedule(dueMs - context.loop().clock().nowMs(), this::fired);
        }
    }

    private void fired() {
        if (isStopped) {
            return;
        }
        dueMs = Long.MAX_VALUE;
        if (replica.nextDeadlineMs() <= context.loop().clock().nowMs()) {
            context.on(ReplicaEvent.Tick.INSTANCE);
        } else {
            update();
        }
    }

    void stop() {
        isStopped = true;
    }
}
