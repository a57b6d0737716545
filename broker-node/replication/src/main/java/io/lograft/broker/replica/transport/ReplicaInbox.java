package io.lograft.broker.replica.transport;

import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.PartitionId;

/** Delivers events from the replication streams to the local replicas. Thread-safe; never blocks. */
public interface ReplicaInbox {

    /**
     * Sends the event to the replica's loop; false where this broker has no such replica.
     *
     * @param afterwards runs once the event's effects are executed; at once where there is no such replica
     */
    boolean deliver(PartitionId partition, ReplicaEvent event, Runnable afterwards);

    /** Sends the event to the replica's loop. Returns false if this broker has no such replica. */
    default boolean deliver(PartitionId partition, ReplicaEvent event) {
        return deliver(partition, event, () -> {});
    }
}
