package io.lograft.broker.replica.transport;

import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.PartitionId;

/** Where events for replicas go. Safe for use by several threads; never blocks. */
public interface ReplicaInbox {

    /**
     * Sends the event to the replica's loop; false where this broker has no such replica.
     *
     * @param afterwards runs once the event's effects are executed; at once where there is no such replica
     */
    boolean deliver(PartitionId partition, ReplicaEvent event, Runnable afterwards);

    /** The same with nothing to do afterwards. */
    default boolean deliver(PartitionId partition, ReplicaEvent event) {
        return deliver(partition, event, () -> {});
    }
}
