package io.lograft.broker.controller;

import io.grpc.BindableService;
import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.TimeLimitedRunner;
import io.lograft.broker.http.StartupWaitReason;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.ImageDigest;
import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumDirectory;
import io.lograft.metadata.ratis.QuorumFormation;
import io.lograft.metadata.ratis.RaftLeadershipListener;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.ResourceShortage;
import io.lograft.proto.v1.BrokerVitals;
import io.lograft.proto.v1.DescribeVoterResponse;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a broker's part in the metadata quorum. Every broker serves the controller's gRPC services. A voter, which is a
 * member of the quorum, also runs a Raft server.
 *
 * <p>Before the quorum has formed, the configuration determines whether a broker is a voter. Afterwards, the broker's
 * metadata directory does. If a configured voter then starts with a new directory, it has lost its identity. It runs as
 * a non-voter until an operator replaces that voter; {@link #note} tells the operator how. A voter that finds a damaged
 * file is restarted within the process.
 *
 * <p>The controller can turn a running broker into a voter without a restart. A voter that learns of its removal stops
 * its Raft server and continues as a broker.
 *
 * <p>Thread-safe. One thread opens and closes the metadata directory.
 */
public final class ControllerNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerNode.class);
    private static final long REMOVAL_NEWS_MS = 10_000;
    private static final Duration SEARCH_PAUSE = Duration.ofSeconds(1);
    private static final Duration SHORTAGE_PAUSE = Duration.ofSeconds(1);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);

    private final BrokerId self;
    private final QuorumConfig config;
    private final GrpcTransport transport;
    private final LocalBrokerInfo localBroker;
    private final EventLoop loop;
    private final BlockingTaskPool starter;
    private final Consumer<Throwable> fatal;
    private final ControllerRuntime runtime;
    private final VoterStatusAnnouncer announcer;
    private final ControllerServiceApi service;
    private final QuorumServiceApi quorumService;
    private volatile QuorumDirectory directory;
    private volatile MetadataQuorum quorum;
    private volatile String note = "";
    private volatile VoterSet announced = VoterSet.UNKNOWN;
    /** The voters found by the bootstrap search. The broker's session learns them by querying the local service. */
    private volatile VoterSet found = VoterSet.UNKNOWN;

    private volatile boolean isStalled;
    /** Null where this broker does not vote, or did not when it started. */
    private volatile VoterReadinessChecker voterReadiness;
    /** Why the quorum cannot form yet; empty if this broker is not waiting for that. */
    private volatile String formationBlockedReason = "";

    /** The kind of {@link #formationBlockedReason}, valid while that is not empty. */
    private volatile Set<StartupWaitReason> waits = Set.of();
    /** This directory was a voter's while this process ran. */
    private volatile boolean hasVoted;

    private volatile boolean isClosed;

    /** Where a broker without metadata looks for its cluster, and whether it may found one if no broker is there. */
    public record Bootstrap(List<VoterAddress> addresses, boolean foundsAlone) {}

    /**
     * Creates the node, which does not vote before {@link #start}.
     *
     * @param channels the channels to other brokers
     * @param localBroker information about this process
     * @param fatal called when the quorum fails; expected to end the process
     */
    public ControllerNode(
            QuorumConfig config,
            ControllerSettings settings,
            GrpcTransport transport,
            PeerChannels channels,
            LocalBrokerInfo localBroker,
            Consumer<Throwable> fatal) {
        this.self = config.self().broker();
        this.config = config;
        this.transport = transport;
        this.localBroker = localBroker;
        this.fatal = fatal;
        this.loop = new EventLoop("controller", io.lograft.broker.concurrent.Clock.SYSTEM, 10_000, fatal);
        this.starter = new BlockingTaskPool("quorum-start", 1, fatal);
        ControllerToBrokerProbe probe = new ControllerToBrokerProbe(loop, channels, settings.probeTimeoutMs());
        UnreadHeartbeatBarrier heartbeats =
                new UnreadHeartbeatBarrier(loop, check -> transport.afterSocketsAreRead(() -> loop.execute(check)));
        this.runtime = new ControllerRuntime(self, loop, settings, probe, heartbeats, this::submit);
        this.announcer = new VoterStatusAnnouncer(loop, runtime::broadcast);
        runtime.greetWith(announcer::greeting);
        BrokerSessionRegistrar registrations = new BrokerSessionRegistrar(runtime, loop, probe, this::submit);
        this.service = new ControllerServiceApi(self, loop, runtime, registrations, new LocalNodeInfo(localBroker));
        VoterChangeExecutor changes = new VoterChangeExecutor(self, loop, channels::channelTo, runtime::image);
        this.quorumService = new QuorumServiceApi(self, loop, changes, announcer, this::running, this::prepare);
    }

    /**
     * Looks for sick brokers from now on, whenever this broker is the controller.
     *
     * @param ownVitals of this broker, whose heartbeats do not arrive while its network thread is blocked
     */
    public void startHealthChecks(
            Supplier<BrokerVitals> ownVitals, Function<ClusterImage, SickBrokerDetectionSettings> settings) {
        runtime.health().start(ownVitals, settings);
    }

    /** Commits a command of the controller itself. It is refused unless this broker is the controller. */
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        MetadataQuorum running = quorum;
        return running == null
                ? CompletableFuture.completedFuture(MetadataCommandReply.refused(
                        ErrorCode.NOT_CONTROLLER, "broker " + self + " does not vote any more"))
                : running.submit(command);
    }

    private Optional<MetadataQuorumAdapter> running() {
        return quorum().map(MetadataQuorumAdapter::new);
    }

    /** This broker's part in the quorum, for the service. */
    private final class LocalNodeInfo implements ControllerServiceApi.NodeInfo {
        private final LocalBrokerInfo broker;

        private LocalNodeInfo(LocalBrokerInfo broker) {
            this.broker = broker;
        }

        @Override
        public LocalBrokerInfo broker() {
            return broker;
        }

        @Override
        public Optional<MetadataQuorumAdapter> quorum() {
            return running();
        }

        @Override
        public boolean mayBecomeController() {
            return directory != null && note.isEmpty();
        }

        @Override
        public VoterSet voters() {
            MetadataQuorum running = quorum;
            VoterSet own = running == null ? found : running.voters();
            VoterSet heard = broker.knownVoters();
            return own.index() >= heard.index() ? own : heard;
        }

        @Override
        public Optional<DescribeVoterResponse> describeVoter() {
            QuorumDirectory opened = directory;
            if (opened == null) {
                return Optional.empty();
            }
            MetadataQuorum running = quorum;
            return Optional.of(DescribeVoterResponse.newBuilder()
                    .setSelf(new Voter(config.self(), opened.directoryId()).toString())
                    .addAllFormation(VoterSetCodec.texts(opened.formation().orElse(List.of())))
                    .addAllVoters(
                            running == null
                                    ? List.of()
                                    : VoterSetCodec.texts(running.voters().voters()))
                    .build());
        }
    }

    /** Returns the gRPC services, which must be served before {@link #start}. */
    public List<BindableService> services() {
        return List.of(service, quorumService);
    }

    /** The quorum, once it runs here. */
    public Optional<MetadataQuorum> quorum() {
        return Optional.ofNullable(quorum);
    }

    /** Returns the voters whose Raft log is known to be stalled. */
    public Set<BrokerId> stalledVoters() {
        return announcer.stalled();
    }

    /** Brokers whose clocks are wrong, with the milliseconds that they are ahead; only the controller knows of any. */
    public NavigableMap<BrokerId, Long> wrongClocks() {
        return runtime.wrongClocks();
    }

    /** Returns the brokers that contradict the metadata; only the controller knows of any. */
    public MetadataConflicts conflicts() {
        return runtime.conflicts().conflicts();
    }

    /** Returns the digest of this voter's metadata, for its heartbeats; empty if it does not vote. */
    public Optional<ImageDigest> digest() {
        return quorum().flatMap(MetadataQuorum::digest);
    }

    /** A note for operators on this broker's vote; empty where all is well. */
    public String note() {
        MetadataQuorum running = quorum;
        if (running == null) {
            return note;
        }
        if (!running.isMember()) {
            return "broker " + self
                    + " is ready to vote but is not a voter; to make it one: lograft metadata add-voter " + self;
        }
        if (!running.waitReason().isEmpty()) {
            return running.waitReason();
        }
        return isStalled
                ? "the metadata log of voter " + self + " is stalled. " + QuorumFormation.replacementAdvice(self)
                : "";
    }

    /** Why this broker cannot use the vote that the quorum counts on; empty if it can, or has none. */
    public String unusableVote() {
        return announced.addresses().stream().anyMatch(voter -> voter.broker().equals(self)) ? note() : "";
    }

    /** Returns why the quorum cannot form yet, or an empty string if nothing blocks it or it has formed. */
    public String formationBlockedReason() {
        return formationBlockedReason;
    }

    /** Returns what {@link #formationBlockedReason} describes, for programs. */
    public Set<StartupWaitReason> startupWaits() {
        return formationBlockedReason.isEmpty() ? Set.of() : waits;
    }

    /**
     * The reason why a voter's broker is not ready; empty where there is none, or where it does not vote.
     *
     * @param committedIndex of the newest metadata that the controller has told this broker of
     */
    public String blockedReason(long committedIndex) {
        VoterReadinessChecker start = voterReadiness;
        if (start == null) {
            return "";
        }
        MetadataQuorum running = quorum;
        if (running == null) {
            return "its voter has not started yet";
        }
        if (start.isOver() || !running.isMember()) {
            return "";
        }
        Set<BrokerId> awaited = start.awaited(running.status(), committedIndex);
        if (awaited.isEmpty()) {
            return "";
        }
        return awaited.contains(self)
                ? "the metadata log of voter " + self + " is not up to date yet"
                : "the metadata quorum is new, and does not have all its voters yet; not up to date: " + awaited;
    }

    /** On a voter: opens its directory now; forms or joins the quorum in the background. */
    public void start() throws IOException {
        start(new Bootstrap(List.of(), true));
    }

    /** Starts the node. A broker without metadata first searches the bootstrap addresses for a running cluster. */
    public void start(Bootstrap bootstrap) throws IOException {
        startVoter(bootstrap);
        if (!config.isConfiguredVoter()
                && voterReadiness == null
                && !bootstrap.addresses().isEmpty()) {
            starter.execute(() -> findsCluster(bootstrap));
        }
    }

    private void startVoter(Bootstrap bootstrap) throws IOException {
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
        if (directory.loss().isPresent()) {
            continueAsNonVoter(directory.loss().get() + ". " + QuorumFormation.replacementAdvice(self));
        } else if (directory.isRemoved()) {
            continueAsNonVoter(wasRemoved());
        } else if (config.isConfiguredVoter() || directory.formation().isPresent()) {
            voterReadiness =
                    new VoterReadinessChecker(self, directory.formation().isEmpty());
            starter.execute(() -> {
                if (directory.formation().isPresent() || bootstrap.addresses().isEmpty() || !findsCluster(bootstrap)) {
                    startQuorum();
                } else if (!isClosed) {
                    continueAsNonVoter("its metadata directory is new, and its cluster runs already. "
                            + QuorumFormation.replacementAdvice(self));
                }
            });
        }
    }

    private String wasRemoved() {
        return "broker " + self + " was removed from the voters; to make it one again: lograft metadata add-voter "
                + self;
    }

    private void continueAsNonVoter(String reason) {
        note = reason;
        formationBlockedReason = "";
        voterReadiness = null;
        LOG.warn("broker {} does not vote in the metadata quorum: {}", self, reason);
    }

    /**
     * Searches for an existing cluster. Returns true once one is found or this broker stops, and false if this broker
     * should create a new cluster.
     */
    private boolean findsCluster(Bootstrap bootstrap) {
        BootstrapClusterFinder search = new BootstrapClusterFinder(
                config.self(), bootstrap.addresses(), new BootstrapClusterFinder.OverNetwork(transport, self));
        // A broker whose logs belong to a cluster would be refused by any that it founded.
        boolean mayFound = config.isConfiguredVoter()
                && localBroker.identity().getClusterId().isEmpty();
        while (!isClosed && announced.voters().isEmpty()) {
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
        waits = isAlone ? Set.of(StartupWaitReason.SECOND_BROKER) : Set.of();
        String reason = result instanceof BootstrapClusterFinder.Result.Unsure silent
                ? "a cluster may run at " + silent.addresses() + "; waiting for its voters, so as not to found a second"
                        + " one. If a broker there has its own gRPC port, write its address as HOST:PORT/GRPC_PORT"
                : isAlone
                        ? QuorumFormation.AWAITS_SECOND
                                + ", to learn whether the cluster exists already. To create a new cluster with this"
                                + " broker alone, set metadata.bootstrap.alone=true"
                        : "the logs belong to a cluster, but the metadata directory is new; waiting for its other brokers";
        if (!reason.equals(formationBlockedReason)) {
            LOG.warn("{}", reason);
            formationBlockedReason = reason;
        }
    }

    private void startQuorum() {
        try {
            Optional<List<Voter>> formation = directory.formation();
            if (formation.isEmpty()) {
                waits = Set.of(StartupWaitReason.ALL_VOTERS);
                switch (new QuorumFormationPoller(
                                config, directory, transport, () -> isClosed, reason -> formationBlockedReason = reason)
                        .run()) {
                    case QuorumFormation.Outcome.Formed formed -> {
                        formation = Optional.of(formed.voters());
                        runtime.founded();
                    }
                    case QuorumFormation.Outcome.Outside outside -> continueAsNonVoter(outside.reason());
                    case QuorumFormation.Outcome.Waiting closed -> {}
                }
            }
            if (formation.isPresent() && !isClosed) {
                run(formation.get());
            }
        } catch (IOException failed) {
            LOG.error("the metadata quorum cannot start here: {}", failed.getMessage());
            fatal.accept(failed);
        }
    }

    private void run(List<Voter> formation) throws IOException {
        LOG.info("the metadata quorum was formed of {}", formation);
        formationBlockedReason = "";
        MetadataQuorum started = MetadataQuorum.start(
                config, directory, formation, new MetadataQuorum.Listeners(runtime, new Leadership(), fatal));
        runtime.quorumStarted(new MetadataQuorumAdapter(started));
        hasVoted = started.isMember();
        quorum = started;
        note = "";
        loop.execute(() -> announcer.quorumStarted(started));
        // The session may have heard before this voter ran that it was removed while it was away.
        leaveIfRemoved(announced);
    }

    /** Forwards Ratis's leadership and membership events to the loop. */
    private final class Leadership implements RaftLeadershipListener {
        @Override
        public void becameController(long term) {
            runtime.becameController(term);
        }

        @Override
        public void lostController() {
            runtime.lostController();
        }

        @Override
        public void votersChanged(VoterSet voters) {
            loop.execute(() -> announcer.votersChanged(voters));
        }

        @Override
        public void restartNeeded() {
            try {
                starter.execute(ControllerNode.this::restartVoter);
            } catch (RejectedExecutionException closed) {
                LOG.debug("closed before the voter was restarted", closed);
            }
        }

        @Override
        public void serverStopped() {
            LOG.info("the Raft server has stopped; waiting for the controller to say whether this voter was removed");
            loop.execute(() -> loop.schedule(REMOVAL_NEWS_MS, ControllerNode.this::checkRemoval));
        }
    }

    /** Fails the process if the Raft server has stopped and no removal of this voter has been announced since. */
    private void checkRemoval() {
        MetadataQuorum running = quorum;
        if (running != null && !isClosed) {
            fatal.accept(new IllegalStateException("the Raft server of the metadata quorum stopped by itself"));
        }
    }

    /** Handles the controller's announcement of the voters, and of those that are stalled. Any thread. */
    public void votersAnnounced(VoterSet voters, Set<BrokerId> stalled) {
        announced = voters;
        isStalled = stalled.contains(self);
        loop.execute(() -> announcer.stalledAnnounced(stalled));
        leaveIfRemoved(voters);
    }

    private void leaveIfRemoved(VoterSet voters) {
        MetadataQuorum running = quorum;
        if (running == null || isClosed) {
            return;
        }
        if (voters.has(running.self())) {
            hasVoted = true;
        }
        if (isRemoved(running, voters)) {
            try {
                starter.execute(() -> leave(running));
            } catch (RejectedExecutionException closed) {
                LOG.debug("closed while this voter was removed", closed);
            }
        }
    }

    private boolean isRemoved(MetadataQuorum running, VoterSet announcedVoters) {
        return VoterChangeValidator.isRemoved(
                running.self(), hasVoted || running.isMember(), running.voters(), announcedVoters);
    }

    private void leave(MetadataQuorum running) {
        if (quorum != running) {
            return;
        }
        try {
            directory.markRemoved();
            note = wasRemoved();
            voterReadiness = null;
            stop(running);
            LOG.info("broker {} was removed from the voters; it continues without a vote", self);
        } catch (IOException failed) {
            LOG.error("the metadata quorum could not be left: {}", failed.getMessage());
            fatal.accept(failed);
        }
    }

    private void stop(MetadataQuorum running) throws IOException {
        quorum = null;
        loop.execute(announcer::quorumStopped);
        running.close();
        runtime.quorumStopped();
    }

    private void restartVoter() {
        MetadataQuorum running = quorum;
        if (running == null || isClosed) {
            return;
        }
        try {
            stop(running);
            while (!isClosed && !tryRun(running.formation())) {
                LockSupport.parkNanos(SHORTAGE_PAUSE.toNanos());
            }
        } catch (IOException failed) {
            LOG.error("the voter cannot start again: {}", failed.getMessage());
            fatal.accept(failed);
        }
    }

    /** Starts the voter, or returns false if the operating system lacks a resource for that now. */
    private boolean tryRun(List<Voter> formation) throws IOException {
        try {
            directory.checkSpareDescriptors();
            run(formation);
            return true;
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            if (ResourceShortage.behind(failed).isEmpty()) {
                throw failed;
            }
            note = "voter " + self + " cannot start yet: " + failed.getMessage();
            return false;
        }
    }

    /** Starts a Raft server that a controller can add, under a fresh identity where the former one is used up. */
    private CompletableFuture<Voter> prepare(List<Voter> formation) {
        CompletableFuture<Voter> ready = new CompletableFuture<>();
        try {
            starter.execute(() -> {
                try {
                    ready.complete(prepareHere(formation));
                } catch (IOException failed) {
                    LOG.error("broker {} cannot get ready to vote: {}", self, failed.getMessage());
                    ready.completeExceptionally(
                            GrpcErrors.exception(ErrorCode.STORAGE_ERROR, String.valueOf(failed.getMessage())));
                } catch (io.grpc.StatusRuntimeException refused) {
                    ready.completeExceptionally(refused);
                }
            });
        } catch (RejectedExecutionException closed) {
            ready.completeExceptionally(GrpcErrors.exception(ErrorCode.UNAVAILABLE, "broker " + self + " is stopping"));
        }
        return ready;
    }

    /** A voter that is added right after its removal must leave first, or it would leave once it is a voter again. */
    private void completeRemoval() {
        MetadataQuorum running = quorum;
        VoterSet announcedVoters = announced;
        if (running != null && announcedVoters.has(running.self())) {
            throw GrpcErrors.exception(ErrorCode.BUSY, "it has not learnt of its removal yet");
        }
        if (running != null && isRemoved(running, announcedVoters)) {
            leave(running);
        }
    }

    private Voter prepareHere(List<Voter> formation) throws IOException {
        completeRemoval();
        MetadataQuorum running = quorum;
        if (running == null) {
            QuorumDirectory opened = directory == null ? QuorumDirectory.open(config.dir(), self) : directory;
            boolean isUsedUp = opened.loss().isPresent()
                    || opened.isRemoved()
                    || !opened.formation().orElse(formation).equals(formation);
            directory = isUsedUp ? opened.renew() : opened;
            directory.storeMemberAddresses(announced.voters());
            LOG.info("broker {} is preparing to vote, with directory {}", self, directory.directoryId());
            run(formation);
            running = quorum;
        }
        if (!running.formation().equals(formation)) {
            throw GrpcErrors.exception(
                    ErrorCode.CLUSTER_ID_MISMATCH,
                    "broker " + self + " belongs to the quorum formed of " + running.formation() + ", not of "
                            + formation);
        }
        return running.self();
    }

    /** Transfers the controller role to another voter, if there is one, before a clean shutdown. */
    public CompletableFuture<Void> transferLeadership(long timeoutMs) {
        MetadataQuorum running = quorum;
        if (running == null || !running.isController()) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.info("broker {} hands over as the controller", self);
        return running.transferLeadership(timeoutMs).thenAccept(isDone -> {
            if (!isDone) {
                LOG.warn("no other voter took over from the controller, broker {}", self);
            }
        });
    }

    @Override
    public void close() {
        isClosed = true;
        starter.close();
        MetadataQuorum running = quorum;
        if (running != null) {
            // Ratis' own close has no limit, and the process is to end.
            TimeLimitedRunner.within(CLOSE_MAX, running::close)
                    .ifPresent(why -> LOG.warn("close of the metadata quorum: {}", why));
        }
        loop.close();
    }
}
