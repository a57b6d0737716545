package io.lograft.broker.sim;

import io.grpc.BindableService;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.List;

/**
 * A workload that brings its own services, topics, clients and checks to a {@link SimCluster}. The cluster gives it
 * machines, a network, a quorum and faults, and does not watch its replicas.
 */
public interface SimTenant {
    String clusterId();

    /** Wires a process that is about to start, and returns the services that other brokers may call. */
    List<BindableService> start(SimProcess process);

    /** The quorum has committed a change. */
    void metadataChanged(ClusterImage before, ClusterImage now);

    /** A replica is about to compact the records below this offset. */
    void compacts(PartitionId partition, long end);

    /** Returns the number of disks of each machine. */
    default int diskCount() {
        return 1;
    }

    /** Returns the brokers' settings for logs, given those of the simulator. */
    default LogConfig logDefaults(LogConfig usual) {
        return usual;
    }

    /** Returns the hooks with which the tenant watches this broker, or plants a mistake. */
    default BrokerReplicationStack.Interceptors interceptors(BrokerId broker) {
        return BrokerReplicationStack.Interceptors.NONE;
    }
}
