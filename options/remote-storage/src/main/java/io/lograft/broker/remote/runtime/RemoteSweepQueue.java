package io.lograft.broker.remote.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.remote.RemoteLogLimits;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Gives the partitions of a broker their turns to list keys in remote storage, in request order. Only a few turns run at
 * a time, because each holds a listing in memory and takes a thread from the uploads. A pause follows each turn, which
 * grows with the turn's requests. Owned by: the remote storage loop.
 */
final class RemoteSweepQueue {
    static final int RUNNING_MAX = 2;

    private final EventLoop loop;
    private final RemoteLogLimits limits;

    /** Each partition has at most one step of a sweep, and one search for the objects of a lost manifest. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private int runningCount;

    RemoteSweepQueue(EventLoop loop, RemoteLogLimits limits) {
        this.loop = loop;
        this.limits = limits;
    }

    /** Runs {@code turn} when its time has come. It must lead to exactly one call of {@link #endTurn}. */
    void add(Runnable turn) {
        waiting.add(turn);
        startWaiting();
    }

    void endTurn(int requestCount) {
        loop.schedule(limits.sweepTimeMs(requestCount * RUNNING_MAX), () -> {
            runningCount--;
            startWaiting();
        });
    }

    private void startWaiting() {
        while (runningCount < RUNNING_MAX && !waiting.isEmpty()) {
            runningCount++;
            waiting.remove().run();
        }
    }
}
