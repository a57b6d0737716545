package io.lograft.broker.replica.runtime;

import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.model.PartitionId;

/**
 * The interface through which replicas send ISR proposals and leadership transfer requests to the controller.
 * Thread-safe; never blocks.
 */
public interface ReplicaControllerPort {

    /** Proposes an ISR. The outcome appears in the metadata. */
    void proposeIsr(PartitionId partition, ReplicaEffect.ProposeIsr proposal);

    /** Asks that another replica lead. */
    void requestLeadershipTransfer(PartitionId partition, ReplicaEffect.RequestLeadershipTransfer request);

    /** Reports that the leader lacks committed records. The follower repeats this until the leader epoch changes. */
    void reportMissingRecords(PartitionId partition, ReplicaEffect.ReportMissingRecords report);

    /**
     * Reports that a local replica has stopped permanently. The controller is not notified: a leader has already
     * requested a leadership transfer, and a follower's leader will remove it from the ISR.
     */
    void replicaFailed(PartitionId partition, String reason);
}
