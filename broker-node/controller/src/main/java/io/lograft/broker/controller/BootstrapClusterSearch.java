package io.lograft.broker.controller;

import io.lograft.broker.http.StartupWaitReason;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumFormation;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the {@link BootstrapClusterFinder}'s search until a broker without metadata knows whether its cluster exists.
 * The search blocks the starter thread.
 */
final class BootstrapClusterSearch {
    private static final Logger LOG = LoggerFactory.getLogger(BootstrapClusterSearch.class);
    private static final Duration SEARCH_PAUSE = Duration.ofSeconds(1);

    private final QuorumConfig config;
    private final GrpcTransport transport;
    private final LocalBrokerInfo localBroker;
    private final LocalVoter voter;
    private final LocalVoterStatus status;
    private final BrokerId self;

    /** The voters found by the bootstrap search. The broker's session learns them by querying the local service. */
    private volatile VoterSet found = VoterSet.UNKNOWN;

    BootstrapClusterSearch(
            QuorumConfig config,
            GrpcTransport transport,
            LocalBrokerInfo localBroker,
            LocalVoter voter,
            LocalVoterStatus status) {
        this.config = config;
        this.transport = transport;
        this.localBroker = localBroker;
        this.voter = voter;
        this.status = status;
        this.self = config.self().broker();
    }

    /** Returns the voters that the search has found, or {@link VoterSet#UNKNOWN}. Any thread. */
    VoterSet found() {
        return found;
    }

    /**
     * Searches for an existing cluster. Returns true once one is found or this broker stops, and false if this broker
     * should create a new cluster.
     */
    boolean findsCluster(ControllerNode.Bootstrap bootstrap) {
        BootstrapClusterFinder search = new BootstrapClusterFinder(
                config.self(), bootstrap.addresses(), new BootstrapClusterFinder.OverNetwork(transport, self));
        // A broker whose logs belong to a cluster would be refused by any that it founded.
        boolean mayFound = config.isConfiguredVoter()
                && localBroker.identity().getClusterId().isEmpty();
        while (!voter.isClosed() && voter.announced().voters().isEmpty()) {
            BootstrapClusterFinder.Result result = search.search();
            if (result instanceof BootstrapClusterFinder.Result.Found cluster) {
                found = cluster.voters();
                break;
            }
            boolean isAlone = result instanceof BootstrapClusterFinder.Result.None;
            if (mayFound
                    && (result instanceof BootstrapClusterFinder.Result.Fresh
                            || (isAlone && bootstrap.foundsAlone()))) {
                LOG.warn(
                        "no cluster runs at the addresses of metadata.bootstrap.servers, so broker {} founds a new one",
                        self);
                return false;
            }
            if (config.isConfiguredVoter()) {
                waitsFor(result);
            }
            LockSupport.parkNanos(SEARCH_PAUSE.toNanos());
        }
        return true;
    }

    private void waitsFor(BootstrapClusterFinder.Result result) {
        boolean isAlone = !(result instanceof BootstrapClusterFinder.Result.Unsure)
                && localBroker.identity().getClusterId().isEmpty();
        status.waitsFor(isAlone ? Set.of(StartupWaitReason.SECOND_BROKER) : Set.of());
        String reason = result instanceof BootstrapClusterFinder.Result.Unsure silent
                ? "a cluster may run at " + silent.addresses() + "; waiting for its voters, so as not to found a second"
                        + " one. If a broker there has its own gRPC port, write its address as HOST:PORT/GRPC_PORT"
                : isAlone
                        ? QuorumFormation.AWAITS_SECOND
                                + ", to learn whether the cluster exists already. To create a new cluster with this"
                                + " broker alone, set metadata.bootstrap.alone=true"
                        : "the logs belong to a cluster, but the metadata directory is new; waiting for its other brokers";
        if (!reason.equals(status.formationBlockedReason())) {
            LOG.warn("{}", reason);
            status.formationBlocked(reason);
        }
    }
}
