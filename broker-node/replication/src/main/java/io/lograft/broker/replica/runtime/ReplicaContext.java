package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The log, event loop and dependencies that all components of one {@link ReplicaRuntime} share.
 *
 * @param events delivers events to the replica; call it only on the replica's event loop
 */
record ReplicaContext(
        PartitionId id,
        TopicPartition name,
        PartitionLog log,
        PartitionLoopContext loopContext,
        ReplicaTaskExecutor loop,
        ReplicaDependencies dependencies,
        Consumer<ReplicaEvent> events) {
    /** Work on the log that may wait for the disk. */
    interface DiskWork<T> {
        T run() throws IOException;
    }

    /** Has a thread of the disk do the work, see {@link ReplicaTaskExecutor#lendLog}. Its outcome comes on the loop. */
    <T> void onDisk(DiskWork<T> work, Consumer<T> done, Consumer<IOException> failed) {
        loop.lendLog(() -> outcomeOf(work, done, failed), Runnable::run);
    }

    /** Runs non-blocking work and its callback immediately, on the loop. */
    <T> void onLoop(DiskWork<T> work, Consumer<T> done, Consumer<IOException> failed) {
        outcomeOf(work, done, failed).run();
    }

    private static <T> Runnable outcomeOf(DiskWork<T> work, Consumer<T> done, Consumer<IOException> failed) {
        try {
            T result = work.run();
            return () -> done.accept(result);
        } catch (IOException failure) {
            return () -> failed.accept(failure);
        }
    }

    void on(ReplicaEvent event) {
        events.accept(event);
    }

    /** Reports the replica as damaged or its directory as failed, whichever the cause says. Any thread. */
    void report(IOException failed) {
        dependencies.failures().report(id, name, failed);
    }

    /** Reports a failed read that will be retried, so that the damage is repaired. Any thread. */
    void readFailed(IOException failed) {
        dependencies.failures().readFailed(id, name, failed);
    }

    /**
     * Reports a failure and stops the replica. A corrupt log instead keeps serving its readable part until it is
     * declared lost.
     */
    void storageFailed(IOException failed) {
        report(failed);
        if (!(failed instanceof CorruptLogException)) {
            on(new ReplicaEvent.StorageFailed(DiskFault.describe(failed)));
        }
    }
}
