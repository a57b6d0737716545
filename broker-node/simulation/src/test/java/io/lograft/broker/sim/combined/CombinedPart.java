package io.lograft.broker.sim.combined;

import io.grpc.BindableService;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.List;
import java.util.Optional;

/**
 * One kind of client or operator in a {@link CombinedRun}, with its own topics, steps and checks. A part lives as long as
 * the run, but its clients belong to one cluster, and end when that is lost.
 */
interface CombinedPart {
    /** Adds to a process that is about to start, and returns the services that other brokers may call. */
    default List<BindableService> wire(CombinedBroker broker) {
        return List.of();
    }

    /** Starts the clients, in a new cluster or in a restored one. They finish once the cluster is healed. */
    void begin(CombinedCluster cluster);

    /**
     * What the part still waits for after the faults. It is asked only while all earlier parts are at rest, and the run
     * fails with the answer if the wait takes too long.
     */
    Optional<SimulationFailure> unrest();

    /** The final check, when all parts are at rest. */
    default void verify() {}
}
