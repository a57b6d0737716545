package io.lograft.broker.controller;

import io.grpc.BindableService;
import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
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
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.BrokerVitals;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Assembles a broker's part in the metadata quorum. Every broker serves the controller's gRPC services. A voter, which
 * is a member of the quorum, also runs a Raft server: its {@link LocalVoter}.
 *
 * <p>{@link VoterStartup} finds out whether a broker starts as a voter. With the {@link VoterPreparer}, the controller
 * can turn a running broker into a voter without a restart.
 *
 * <p>Thread-safe. One thread opens and closes the metadata directory.
 */
public final class ControllerNode implements AutoCloseable {
    private final BrokerId self;
    private final EventLoop loop;
    private final ControllerRuntime runtime;
    private final VoterStatusAnnouncer announcer;
    private final ControllerServiceApi service;
    private final QuorumServiceApi quorumService;
    private final LocalVoterStatus status;
    private final LocalVoter voter;
    private final VoterStartup startup;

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
        this.loop = new EventLoop("controller", Clock.SYSTEM, 10_000, fatal);
        BlockingTaskPool starter = new BlockingTaskPool("quorum-start", 1, fatal);
        ControllerToBrokerProbe probe = new ControllerToBrokerProbe(loop, channels, settings.probeTimeoutMs());
        UnreadHeartbeatBarrier heartbeats =
                new UnreadHeartbeatBarrier(loop, check -> transport.afterSocketsAreRead(() -> loop.execute(check)));
        this.runtime = new ControllerRuntime(self, loop, settings, probe, heartbeats, this::submit);
        this.announcer = new VoterStatusAnnouncer(loop, runtime.sessions()::broadcast);
        runtime.sessions().greetWith(announcer::greeting);
        BrokerSessionRegistrar registrations = new BrokerSessionRegistrar(runtime, loop, probe, this::submit);
        this.status = new LocalVoterStatus(self, this::quorum);
        this.voter = new LocalVoter(
                config, loop, starter, runtime, announcer, status, new VoterVersionSurvey(self, transport), fatal);
        BootstrapClusterSearch search = new BootstrapClusterSearch(config, transport, localBroker, voter, status);
        this.startup = new VoterStartup(config, transport, starter, search, voter, status, fatal);
        LocalNodeInfo node = new LocalNodeInfo(config, localBroker, voter, status, search);
        this.service = new ControllerServiceApi(self, loop, runtime, registrations, node);
        VoterChangeExecutor changes = new VoterChangeExecutor(self, loop, channels::channelTo, runtime::image);
        VoterPreparer preparer = new VoterPreparer(config, starter, voter);
        this.quorumService = new QuorumServiceApi(self, loop, changes, announcer, node::quorum, preparer::prepare);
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
        MetadataQuorum running = quorum().orElse(null);
        return running == null
                ? CompletableFuture.completedFuture(MetadataCommandReply.refused(
                        ErrorCode.NOT_CONTROLLER, "broker " + self + " does not vote any more"))
                : running.submit(command);
    }

    /** Returns the gRPC services, which must be served before {@link #start}. */
    public List<BindableService> services() {
        return List.of(service, quorumService);
    }

    /** The quorum, once it runs here. */
    public Optional<MetadataQuorum> quorum() {
        return voter.quorum();
    }

    /** Returns the voters whose Raft log is known to be stalled. */
    public Set<BrokerId> stalledVoters() {
        return announcer.stalled();
    }

    /** Brokers whose clocks are wrong, with the milliseconds that they are ahead; only the controller knows of any. */
    public NavigableMap<BrokerId, Long> wrongClocks() {
        return runtime.clocks().wrongClocks();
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
        return status.note();
    }

    /** Why this broker cannot use the vote that the quorum counts on; empty if it can, or has none. */
    public String unusableVote() {
        return voter.announced().addresses().stream()
                        .anyMatch(address -> address.broker().equals(self))
                ? note()
                : "";
    }

    /** Returns why the quorum cannot form yet, or an empty string if nothing blocks it or it has formed. */
    public String formationBlockedReason() {
        return status.formationBlockedReason();
    }

    /** Returns what {@link #formationBlockedReason} describes, for programs. */
    public Set<StartupWaitReason> startupWaits() {
        return status.startupWaits();
    }

    /**
     * The reason why a voter's broker is not ready; empty where there is none, or where it does not vote.
     *
     * @param committedIndex of the newest metadata that the controller has told this broker of
     */
    public String blockedReason(long committedIndex) {
        return status.blockedReason(committedIndex);
    }

    /** On a voter: opens its directory now; forms or joins the quorum in the background. */
    public void start() throws IOException {
        start(new Bootstrap(List.of(), true));
    }

    /** Starts the node. A broker without metadata first searches the bootstrap addresses for a running cluster. */
    public void start(Bootstrap bootstrap) throws IOException {
        startup.start(bootstrap);
    }

    /** Handles the controller's announcement of the voters, and of those that are stalled. Any thread. */
    public void votersAnnounced(VoterSet voters, Set<BrokerId> stalled) {
        voter.votersAnnounced(voters, stalled);
    }

    /** Transfers the controller role to another voter, if there is one, before a clean shutdown. */
    public CompletableFuture<Void> transferLeadership(long timeoutMs) {
        return voter.transferLeadership(timeoutMs);
    }

    @Override
    public void close() {
        voter.close();
        loop.close();
    }
}
