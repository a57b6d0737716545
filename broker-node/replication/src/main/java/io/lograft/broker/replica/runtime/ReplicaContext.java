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
 * The things that all parts of one {@link PartitionRuntime} use.
 *
 * @param events delivers to the replica; loop only
 */
record ReplicaContext(
        PartitionId id,
        TopicPartition name,
        PartitionLog log,
        LoopContext turns,
        ReplicaLoop loop,
        Ports ports,
        Consumer<ReplicaEvent> events) {
    /** Work on the log that may wait for the disk. */
    interface DiskWork<T> {
        T run() throws IOException;
    }

    /** Has a thread of the disk do the work, see {@link ReplicaLoop#lendLog}. Its outcome comes on the loop. */
    <T> void onDisk(DiskWork<T> work, Consumer<T> done, Consumer<IOException> failed) {
        loop.lendLog(() -> outcomeOf(work, done, failed), Runnable::run);
    }

    /** The same at once, for work that does not wait. */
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
        ports.failures().report(id, name, failed);
    }

    /** The same for a read that is repeated later, so that the damage may be repaired in place first. Any thread. */
    void readFailed(IOException failed) {
        ports.failures().readFailed(id, name, failed);
    }

    /** Reports, and stops the replica. A corrupt log goes on with its readable part until it is given up. */
    void storageFailed(IOException failed) {
        report(failed);
        if (!(failed instanceof CorruptLogException)) {
            on(new ReplicaEvent.StorageFailed(DiskFault.inWords(failed)));
        }
    }
}
