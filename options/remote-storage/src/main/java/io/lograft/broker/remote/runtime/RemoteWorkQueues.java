package io.lograft.broker.remote.runtime;

import io.lograft.broker.concurrent.TaskQueue;

/**
 * The queues in which a broker's partitions wait for their turn at remote storage. Each kind of work has its own, so
 * that a long one, such as the refill of a compacted log, cannot hold up the others.
 *
 * @param manifests store manifests, and search for objects
 * @param catchUps let tiered logs continue at their remote end
 * @param refills download compacted logs
 */
record RemoteWorkQueues(
        RemoteUploadQueue uploads,
        RemoteSweepQueue sweeps,
        TaskQueue manifests,
        TaskQueue catchUps,
        TaskQueue refills) {
    /** This is more than the threads that call the store, so that those set the pace. */
    private static final int MANIFESTS_MAX = 32;

    /** A partition has no leader while it waits here, and another one may keep its place for a whole download. */
    private static final int CATCH_UPS_MAX = 256;

    static RemoteWorkQueues of(RemoteStorageContext context, RemoteLogScheduler.Settings settings) {
        return new RemoteWorkQueues(
                new RemoteUploadQueue(context, settings),
                new RemoteSweepQueue(context.loop(), settings.limits()),
                new TaskQueue(context.loop(), MANIFESTS_MAX),
                new TaskQueue(context.loop(), CATCH_UPS_MAX),
                new TaskQueue(context.loop(), CATCH_UPS_MAX));
    }
}
