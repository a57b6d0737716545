package io.lograft.client;

import io.lograft.client.transport.ApplicationThreads;
import io.lograft.client.transport.ConsumerRuntime;
import io.lograft.client.transport.Session;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Takes a consumer from open to closed. While the consumer is open, one thread at a time may {@link #enter}. Any thread
 * may close it.
 */
final class ConsumerLifecycle {
    private static final long CLOSE_WAIT_NS = 1_000_000_000;
    private static final long OTHER_CLOSE_WAIT_MS = 30_000;

    private final Session session;
    private final ConsumerRuntime runtime;
    private final ConsumerPoller feed;
    /** Null without a group. */
    private final ConsumerRebalanceHandler group;

    private final ConsumerLastPoll lastPoll;
    private final ConsumerPollLoopSends sends;
    private final ConsumerWarnings warnings;
    private final ClientConcurrentUseDetector guard = new ClientConcurrentUseDetector();

    /** The thread that is closing the consumer; others may not enter any more. */
    private final AtomicReference<Thread> closer = new AtomicReference<>();
    /** Set when the closer has entered, and begins to commit and to leave the group. */
    private volatile boolean isLeaving;

    private volatile boolean isClosed;
    /** Set when a close begins. The last poll may still be handled and committed, but no other one follows. */
    private volatile boolean isStopping;
    /** Null until {@link #beginProcessing} is called. */
    private volatile ConsumerProcessLoop processing;

    ConsumerLifecycle(
            Session session,
            ConsumerRuntime runtime,
            ConsumerPoller feed,
            ConsumerRebalanceHandler group,
            ConsumerLastPoll lastPoll,
            ConsumerPollLoopSends sends,
            ConsumerWarnings warnings) {
        this.session = session;
        this.runtime = runtime;
        this.feed = feed;
        this.group = group;
        this.lastPoll = lastPoll;
        this.sends = sends;
        this.warnings = warnings;
    }

    /**
     * Admits the calling thread until {@link #leave}. Throws if the consumer is closed, or in use by another thread.
     */
    void enter() {
        Thread closing = closer.get();
        if (isClosed || (closing != null && closing != Thread.currentThread())) {
            throw new IllegalStateException("the consumer is closed");
        }
        guard.enter();
    }

    void leave() {
        guard.leave();
    }

    /** Registers the loop that a close must stop, and for whose sends a commit must wait. */
    void beginProcessing(ConsumerProcessLoop loop) {
        if (processing != null) {
            throw new IllegalStateException("the consumer processes records already");
        }
        processing = loop;
        if (group != null) {
            group.commitAfter(loop::beforeCommit);
        }
    }

    /** Returns the loop that processes the records, or null if the application polls by itself. */
    ConsumerProcessLoop processing() {
        return processing;
    }

    /** Returns true once a close has begun that waits for the last poll to be handled. */
    boolean isStopping() {
        return isStopping;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Returns true if the consumer is closed or closing. */
    boolean isEnding() {
        return isClosed || isStopping || closer.get() != null;
    }

    /** Implements {@link Consumer#close}. */
    void close() {
        stopProcessing();
        if (processing == null || !(processing.isOnItsThread() || session.isInLoop())) {
            closeNow();
        }
    }

    /** Lets the application finish the records that it is handling, and gives it no more. */
    void stopProcessing() {
        if (isClosed) {
            return;
        }
        if (processing != null) {
            processing.stop(!session.isInLoop());
        } else if (group != null && group.commitsAutomatically() && !session.isInLoop()) {
            isStopping = true;
            feed.wakeUp();
            lastPoll.awaitConfirmation();
        }
    }

    /** Commits, leaves the group and ends the fetch sessions, without waiting for the handler of a record. */
    void closeNow() {
        if (isClosed) {
            return;
        }
        closer.compareAndSet(null, Thread.currentThread());
        boolean isIn = guard.enterWithin(CLOSE_WAIT_NS, feed::wakeUp);
        if (isIn) {
            closer.set(Thread.currentThread());
            isLeaving = true;
        } else if (isLeaving && !session.isInLoop()) {
            // Going on would cut off the other thread's commit and its rebalance listener.
            ApplicationThreads.await(() -> isClosed || ApplicationThreads.isExiting(closer.get()), OTHER_CLOSE_WAIT_MS);
        }
        try {
            if (group != null && !isClosed) {
                if (isIn) {
                    commitAndLeave();
                } else {
                    group.close(false);
                }
            }
        } finally {
            isClosed = true;
            sends.end();
            runtime.close();
            feed.wakeUp(); // Where a listener closes it, inside a poll.
            if (isIn) {
                guard.leave();
            }
        }
    }

    private void commitAndLeave() {
        int leftCount = lastPoll.beforeLeaving();
        sends.beforeClosing();
        // The network thread cannot wait for the sends of a handler, so it commits none of its records.
        group.close(processing == null || !session.isInLoop());
        if (processing == null) {
            warnings.leftUnconfirmed(group, leftCount);
        }
        if (group.commitsAutomatically()) {
            sends.unreportedFailure().ifPresent(warnings::leftUncommitted);
        }
    }
}
