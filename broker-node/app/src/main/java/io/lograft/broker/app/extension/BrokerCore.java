package io.lograft.broker.app.extension;

import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.listeners.GrpcAndHttpListeners;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.app.services.ProduceAndFetchServices;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.gateway.EmbeddedClientFactory;
import io.lograft.broker.gateway.EmbeddedConsumerMemoryBudget;
import io.lograft.broker.metrics.BrokerMetrics;
import java.util.function.Consumer;

/**
 * The parts of a broker on which an option builds. None of them has started yet.
 *
 * @param fetchLoops the loops that send records to clients, which must never block
 * @param member the replicas with their clocks and repairs
 * @param threads creates threads that end when the broker stops
 * @param ownClients creates SDK clients of this broker
 * @param readBudget limits the memory of those clients' consumers
 * @param fatal called when an invariant is broken
 */
public record BrokerCore(
        GrpcServiceFactory.Parts parts,
        ProduceAndFetchServices partitions,
        CoordinatorServices coordinators,
        EventLoopGroup fetchLoops,
        SecurityWiring security,
        GrpcAndHttpListeners listeners,
        EmbeddedClientFactory ownClients,
        EmbeddedConsumerMemoryBudget readBudget,
        BrokerReplicationStack member,
        ThreadSource threads,
        BrokerMetrics metrics,
        BrokerLifecycle lifecycle,
        BrokerHooks hooks,
        Consumer<Throwable> fatal) {}
