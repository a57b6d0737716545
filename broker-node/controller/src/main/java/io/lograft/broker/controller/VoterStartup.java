package io.lograft.broker.controller;

import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.http.StartupWaitReason;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumDirectory;
import io.lograft.metadata.ratis.QuorumFormation;
import io.lograft.metadata.ratis.Voter;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts this broker as a voter, if it is one.
 *
 * <p>Before the quorum has formed, the configuration determines whether a broker is a voter. Afterwards, the broker's
 * metadata directory does. If a configured voter then starts with a new directory, it has lost its identity. It runs as
 * a non-voter until an operator replaces that voter; {@link ControllerNode#note} tells the operator how.
 */
final class VoterStartup {
    private static final Logger LOG = LoggerFactory.getLogger(VoterStartup.class);

    private final QuorumConfig config;
    private final GrpcTransport transport;
    private final BlockingTaskPool starter;
    private final BootstrapClusterSearch search;
    private final LocalVoter voter;
    private final LocalVoterStatus status;
    private final Consumer<Throwable> fatal;
    private final BrokerId self;

    VoterStartup(
            QuorumConfig config,
            GrpcTransport transport,
            BlockingTaskPool starter,
            BootstrapClusterSearch search,
            LocalVoter voter,
            LocalVoterStatus status,
            Consumer<Throwable> fatal) {
        this.config = config;
        this.transport = transport;
        this.starter = starter;
        this.search = search;
        this.voter = voter;
        this.status = status;
        this.fatal = fatal;
        this.self = config.self().broker();
    }

    /** Opens the metadata directory of a voter now, and forms or joins the quorum on the starter thread. */
    void start(ControllerNode.Bootstrap bootstrap) throws IOException {
        startVoter(bootstrap);
        if (!config.isConfiguredVoter()
                && !status.hasStartedAsVoter()
                && !bootstrap.addresses().isEmpty()) {
            starter.execute(() -> search.findsCluster(bootstrap));
        }
    }

    private void startVoter(ControllerNode.Bootstrap bootstrap) throws IOException {
        QuorumDirectory directory;
        if (config.isConfiguredVoter()) {
            directory = QuorumDirectory.open(config.dir(), self);
        } else if (QuorumDirectory.isPresent(config.dir())) {
            try {
                directory = QuorumDirectory.open(config.dir(), self);
            } catch (IOException foreign) {
                // This broker was not asked to vote, so it does not matter yet whose directory this is.
                LOG.warn("broker {} cannot vote with its metadata directory: {}", self, foreign.getMessage());
                return;
            }
        } else {
            return;
        }
        voter.use(directory);
        if (directory.loss().isPresent()) {
            status.continueAsNonVoter(directory.loss().get() + ". " + QuorumFormation.replacementAdvice(self));
        } else if (directory.isRemoved()) {
            status.continueAsNonVoter(status.removalNote());
        } else if (config.isConfiguredVoter() || directory.formation().isPresent()) {
            status.starting(
                    new VoterReadinessChecker(self, directory.formation().isEmpty()));
            starter.execute(() -> joinOrFound(bootstrap));
        }
    }

    private void joinOrFound(ControllerNode.Bootstrap bootstrap) {
        QuorumDirectory directory = voter.directory().orElseThrow();
        if (directory.formation().isPresent() || bootstrap.addresses().isEmpty() || !search.findsCluster(bootstrap)) {
            startQuorum(directory);
        } else if (!voter.isClosed()) {
            status.continueAsNonVoter("its metadata directory is new, and its cluster runs already. "
                    + QuorumFormation.replacementAdvice(self));
        }
    }

    private void startQuorum(QuorumDirectory directory) {
        try {
            Optional<List<Voter>> formation = directory.formation();
            if (formation.isEmpty()) {
                status.waitsFor(Set.of(StartupWaitReason.ALL_VOTERS));
                switch (new QuorumFormationPoller(
                                config, directory, transport, voter::isClosed, status::formationBlocked)
                        .run()) {
                    case QuorumFormation.Outcome.Formed formed -> formation = Optional.of(formed.voters());
                    case QuorumFormation.Outcome.Outside outside -> status.continueAsNonVoter(outside.reason());
                    case QuorumFormation.Outcome.Waiting closed -> {}
                }
            }
            if (formation.isPresent() && !voter.isClosed()) {
                voter.run(formation.get());
            }
        } catch (IOException failed) {
            LOG.error("the metadata quorum cannot start here: {}", failed.getMessage());
            fatal.accept(failed);
        }
    }
}
