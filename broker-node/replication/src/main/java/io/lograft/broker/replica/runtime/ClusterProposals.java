package io.lograft.broker.replica.runtime;

import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.model.PartitionId;

/** The requests of replicas to the controller. Safe for use by several threads; never blocks. */
public interface ClusterProposals {

    /** Proposes an in-sync set; what became of it is read from the metadata. */
    void proposeIsr(PartitionId partition, ReplicaEffect.ProposeIsr proposal);

    /** Asks that another replica lead. */
    void requestHandOver(PartitionId partition, ReplicaEffect.RequestHandOver request);

    /**
     * Reports that a replica of this broker has stopped for good. The controller is not told: a leader has asked for a
     * hand-over, and a follower has left its leader, which then proposes it out of the in-sync set.
     */
    void replicaFailed(PartitionId partition, String reason);
}
