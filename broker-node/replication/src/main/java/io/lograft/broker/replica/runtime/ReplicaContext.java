package io.lograft.broker.replica.runtime;

import io.lograft.broker.concurrent.EventLoop;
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
        Ports ports,
        Consumer<ReplicaEvent> events) {
    EventLoop loop() {
        return turns.loop();
    }

    void on(ReplicaEvent event) {
        events.accept(event);
    }

    /** Reports the replica as damaged or its directory as failed, whichever the cause says. Any thread. */
    void report(IOException failed) {
        ports.failures().report(id, name, failed);
    }

    /** Reports, and stops the replica. A corrupt log goes on with its readable part until it is given up. */
    void storageFailed(IOException failed) {
        report(failed);
        if (!(failed instanceof CorruptLogException)) {
            on(new ReplicaEvent.StorageFailed(DiskFault.inWords(failed)));
        }
    }
}
