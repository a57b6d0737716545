package io.lograft.metadata.ratis;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataReplyCodec;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.ResourceShortage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this broker's voter in the Raft metadata quorum. It accepts commands while this voter is the controller. The
 * metadata image can be read on any voter, but may lag on followers.
 *
 * <pre>{@code
 * QuorumDirectory directory = QuorumDirectory.open(config.dir(), config.self().broker());
 * MetadataQuorum quorum = MetadataQuorum.start(config, directory, voters, listeners);
 * MetadataCommandReply reply = quorum.submit(new MetadataCommand.NoOp()).join();
 * }</pre>
 *
 * <p>A start loads the newest snapshot, and replays the entries after it. By default a snapshot follows after 20,000
 * entries. Two snapshots stay, and the log before the newer one is purged.
 *
 * <p>Thread-safe. Only {@link #start} and {@link #close} block.
 */
public final class MetadataQuorum implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataQuorum.class);
    /** The limit for one command; a larger change has to be split. */
    public static final int COMMAND_BYTES_MAX = RatisPropertiesFactory.COMMAND_BYTES_MAX;

    /** The timeout of a leadership transfer to one voter, after which the next is tried. */
    private static final long TRANSFER_ATTEMPT_MS = 1_500;

    private static final long LOG_FAILED_TRANSFER_MS = 1_000;

    /** The receivers of the quorum's events. {@code fatal} is expected to end the process. */
    public record Listeners(
            MetadataCommitListener committed, RaftLeadershipListener leadership, Consumer<Throwable> fatal) {}

    private final QuorumConfig config;
    private final List<Voter> formation;
    private final Voter self;
    private final VoterAddressOverrides places;
    private final UUID groupId;
    private final RaftGroup group;
    private final RaftServer server;
    private final Listeners listeners;
    private final MetadataStateMachine stateMachine;
    private final EarlyRaftElectionRuntime earlyElection;
    private final RaftRequestInterceptor requests;
    private final RaftLeadershipMonitor leadership;
    private final VoterRestartGateRuntime gate;
    private final VoterStateMonitor monitor;
    private final AtomicBoolean isRestarting = new AtomicBoolean();
    private final RaftTermConfirmationRuntime termConfirmation = new RaftTermConfirmationRuntime(this::raft);
    private final ExecutorService submitter;
    private final RaftAdmin admin;
    private final Semaphore inFlight;
    // A client id of this process alone: Ratis answers a repeated (client, call) with the first outcome.
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong(1);
    private volatile boolean isClosed;

    private MetadataQuorum(
            QuorumConfig config,
            QuorumDirectory directory,
            List<Voter> formation,
            VoterRestartGate.Doubt doubt,
            Listeners listeners)
            throws IOException {
        this.config = config;
        this.formation = formation;
        this.listeners = listeners;
        this.self = new Voter(config.self(), directory.directoryId());
        boolean isFounder = formation.stream().anyMatch(self::isSameMember);
        this.groupId = directory.groupOf(formation);
        this.places = directory.updateAddresses(config);
        this.group = isFounder
                ? RaftGroupMapper.of(groupId, formation.stream().map(places::of).toList())
                : RaftGroupMapper.withoutMembers(groupId);
        this.inFlight = new Semaphore(config.limits().inFlightMax());
        this.submitter = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().name("metadata-submit").daemon(true).factory());
        this.earlyElection = new EarlyRaftElectionRuntime(this::raft, config.timings());
        this.requests = new RaftRequestInterceptor(earlyElection);
        this.leadership = new RaftLeadershipMonitor(this, listeners.leadership(), config.timings());
        this.stateMachine = new MetadataStateMachine(
                directory.files().store(), listeners.committed(), this::leadershipChanged, new Failures());
        this.monitor = new VoterStateMonitor(this::raft, stateMachine, directory.files(), this::damaged);
        this.gate = new VoterRestartGateRuntime(this::raft, doubt, config.timings());
        RaftCandidacyInterceptor.register(RaftGroupMapper.peerId(self), gate);
        RaftProperties properties =
                RatisPropertiesFactory.of(config, directory.files().group().getParent());
        Parameters parameters = new Parameters();
        RaftConnectionLimiter admission = new RaftConnectionLimiter();
        GrpcServices.Customizer port = (builder, types) -> requests.customize(builder, types)
                .channelFactory(RaftAcceptThrottle::newPort)
                .protocolNegotiator(admission.wrap(InternalProtocolNegotiators.serverPlaintext()))
                .intercept(new RaftRestartInterceptor(gate))
                .intercept(new RaftRecipientInterceptor(RaftGroupMapper.peerId(self)))
                .intercept(admission);
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, port);
        config.tls().ifPresent(tls -> new RaftPortAuthenticator(tls).install(parameters, port, admission));
        this.server = RaftServer.newBuilder()
                .setServerId(RaftGroupMapper.peerId(self))
                .setGroup(group)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(stateMachine)
                .setProperties(properties)
                .setParameters(parameters)
                .build();
        // Ratis keeps the first address that it learns for a peer, and reads its log only when it starts.
        server.getServerRpc()
                .addRaftPeers(
                        places.overrides().stream().map(RaftGroupMapper::peer).toList());
        this.admin = new RaftAdmin(server, group, clientId, callIds, submitter);
    }

    /**
     * Starts the voter and returns once it listens; there need not be a leader yet. Verifies and repairs its files,
     * so it may block for a while. Where this broker's directory is not among the founders, it has no vote until a controller adds it,
     * which its own log remembers from then on.
     *
     * @param formation the founding voters, from {@link QuorumFormation} or from the directory
     */
    public static MetadataQuorum start(
            QuorumConfig config, QuorumDirectory directory, List<Voter> formation, Listeners listeners)
            throws IOException {
        directory.form(formation);
        VoterFiles files = directory.files();
        VoterRestartGate.Doubt doubt = directory.hasVoted() || Files.exists(files.vote())
                ? VoterRecovery.recover(files, new Voter(config.self(), directory.directoryId()), formation)
                : VoterRestartGate.Doubt.NONE;
        MetadataQuorum quorum = new MetadataQuorum(config, directory, Voter.sorted(formation), doubt, listeners);
        try {
            quorum.server.start();
            directory.markVoted();
            quorum.gate.start(() -> forgetLoss(files));
            quorum.monitor.start(config.timings().snapshotPeriodMs());
            quorum.leadership.start(quorum.earlyElection::connectFollowers);
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            quorum.close();
            throw new IOException("the Raft server cannot start: " + failed.getMessage(), failed);
        }
        return quorum;
    }

    private static void forgetLoss(VoterFiles files) {
        try {
            if (Files.deleteIfExists(files.lossMark())) {
                LOG.info("the other voters have refilled this voter's metadata log, and it votes again");
            }
        } catch (IOException failed) {
            LOG.warn("cannot delete {}: {}", files.lossMark(), failed.toString());
        }
    }

    private void damaged(IOException damage) {
        restart(damage.getMessage() + ". This voter hands over, and restarts to repair its files");
    }

    /**
     * Returns true if the failure is a shortage. The voter then restarts from its files, and its broker runs on. That is safe
     * even after a failed fsync, because a start writes again whatever may be only in the page cache: {@link VoterRecovery}
     * the newest file of the log, and RocksDB its write-ahead log and manifest.
     */
    private boolean restartsAfter(Throwable failure) {
        Optional<ResourceShortage> shortage = ResourceShortage.behind(failure);
        shortage.ifPresent(lacking -> restart(failure.getMessage() + " for lack of "
                + lacking.name().toLowerCase(Locale.ROOT) + ". This voter hands over, and restarts as soon as it can"));
        return shortage.isPresent();
    }

    private void restart(String reason) {
        if (!isClosed && !isRestarting.getAndSet(true)) {
            LOG.warn("{}", reason);
            // Ratis may hold a lock that the transfer needs.
            Thread.ofVirtual().name("metadata-restart").start(() -> {
                transferLeadership(LOG_FAILED_TRANSFER_MS)
                        .whenComplete((done, failure) -> listeners.leadership().restartNeeded());
            });
        }
    }

    private void leadershipChanged() {
        leadership.checkSoon();
        termConfirmation.leadershipChanged();
    }

    /** Receives the state machine's notices about the server. */
    private final class Failures implements MetadataStateMachine.FailureListener {
        @Override
        public void broken(Throwable cause) {
            if (!restartsAfter(cause)) {
                listeners.fatal().accept(cause);
            }
        }

        @Override
        public void damaged(IOException damage) {
            MetadataQuorum.this.damaged(damage);
        }

        @Override
        public void logFailed(Throwable cause) {
            if (restartsAfter(cause)) {
                return;
            }
            // Without a log a leader can neither commit nor notice it. Another voter takes over sooner when asked.
            transferLeadership(LOG_FAILED_TRANSFER_MS)
                    .whenComplete((done, failure) -> listeners.fatal().accept(cause));
        }

        @Override
        public void stopped() {
            listeners.leadership().serverStopped();
        }
    }

    /** The id that this quorum gives its cluster; known before the cluster is formed. */
    public String clusterId() {
        return RaftGroupMapper.clusterIdOf(groupId);
    }

    /** The newest state that this voter has applied. */
    public ClusterImage image() {
        return stateMachine.image();
    }

    /**
     * Returns true while this voter believes that it is the quorum's leader and is ready. Another voter may already
     * have taken over.
     */
    public boolean isController() {
        return leadership.isController();
    }

    /** The leader as far as this voter knows. */
    public Optional<BrokerId> leader() {
        return Optional.ofNullable(raft().leaderId()).map(RaftGroupMapper::brokerOf);
    }

    /** Returns the digest of this voter's image after a recent entry; empty before it has applied one. */
    public Optional<ImageDigest> digest() {
        return monitor.digest();
    }

    /** Compares another voter's image with the controller's. */
    public ImageDigest.Comparison compare(ImageDigest other) {
        return monitor.compare(other);
    }

    /** Returns why this restarted voter takes no part in elections yet; empty if it waits for no other voter. */
    public String waitReason() {
        return gate.waitReason();
    }

    /** Returns true once this voter's log has all that it may have acknowledged before its restart. */
    boolean hasConfirmedLog() {
        return gate.isOpen();
    }

    /** Returns true if the store has entries that were replaced in the log, so that it would ignore new ones. */
    boolean isAheadOfItsLog() {
        return stateMachine.mark().index() > raft().lastEntry().getIndex();
    }

    RaftServerView raft() {
        return new RaftServerView(server, group, requests, places);
    }

    /**
     * Submits a command, and completes once it is committed and applied locally. Failures of the quorum are replies
     * too: NOT_CONTROLLER (nothing was written), CONTROLLER_UNAVAILABLE (nothing was written; retry soon), BUSY,
     * INVALID_REQUEST (larger than {@link #COMMAND_BYTES_MAX}) and OUTCOME_UNKNOWN (leadership was lost, or the command
     * timed out).
     */
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        if (!raft().isLeader()) {
            return refused(ErrorCode.NOT_CONTROLLER, "broker " + config.self().broker() + " is not the controller");
        }
        byte[] bytes = MetadataCommandCodec.toBytes(command);
        if (bytes.length > COMMAND_BYTES_MAX) {
            // Ratis would depose the leader that hands such an entry to its log.
            return refused(
                    ErrorCode.INVALID_REQUEST,
                    "a change of the metadata may take " + COMMAND_BYTES_MAX + " bytes, and this "
                            + command.getClass().getSimpleName() + " takes " + bytes.length
                            + "; ask for less at a time");
        }
        if (!inFlight.tryAcquire()) {
            return refused(ErrorCode.BUSY, config.limits().inFlightMax() + " commands wait for their outcome");
        }
        Message message = Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes));
        return send(message, RaftClientRequest.writeRequestType())
                .orTimeout(config.timings().submitTimeoutMs(), TimeUnit.MILLISECONDS)
                .handle(MetadataQuorum::replyOf)
                .whenComplete((reply, failure) -> inFlight.release());
    }

    /** Runs on the submitting thread, as Ratis blocks its caller until the entry is in the log's queue. */
    private CompletableFuture<RaftClientReply> send(Message message, RaftClientRequest.Type type) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(server.getId())
                .setGroupId(group.getGroupId())
                .setCallId(callIds.getAndIncrement())
                .setMessage(message)
                .setType(type)
                .build();
        CompletableFuture<RaftClientReply> reply = new CompletableFuture<>();
        try {
            submitter.execute(() -> {
                try {
                    forward(server.submitClientRequestAsync(request), reply);
                } catch (IOException | RuntimeException e) {
                    reply.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException closed) {
            reply.completeExceptionally(closed);
        }
        return reply;
    }

    private static void forward(CompletableFuture<RaftClientReply> from, CompletableFuture<RaftClientReply> to) {
        from.whenComplete((reply, failure) -> {
            if (failure != null) {
                to.completeExceptionally(failure);
            } else {
                to.complete(reply);
            }
        });
    }

    private static MetadataCommandReply replyOf(RaftClientReply reply, Throwable failure) {
        Throwable cause = failure != null ? failure : reply.getException();
        if (cause == null) {
            return MetadataReplyCodec.fromBytes(reply.getMessage().getContent().toByteArray());
        }
        return refusalOf(cause);
    }

    private static MetadataCommandReply refusalOf(Throwable failure) {
        Throwable cause = FutureErrors.unwrap(failure);
        return switch (cause) {
            case LeaderNotReadyException notReady ->
                MetadataCommandReply.refused(ErrorCode.CONTROLLER_UNAVAILABLE, "the controller is not ready yet");
            // Ratis also throws this when the entry is already in the log.
            case ResourceUnavailableException full
            when String.valueOf(full.getMessage()).contains("add a pending write request") ->
                MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "the controller lost track of the command");
            case ResourceUnavailableException full ->
                MetadataCommandReply.refused(ErrorCode.BUSY, "the metadata log is overloaded");
            case LeaderSteppingDownException handingOver ->
                MetadataCommandReply.refused(ErrorCode.CONTROLLER_UNAVAILABLE, "the controller is handing over");
            case NotLeaderException deposed ->
                MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "the controller lost its leadership meanwhile");
            case TimeoutException late ->
                MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "no majority of voters answered in time");
            case RejectedExecutionException closed ->
                MetadataCommandReply.refused(ErrorCode.UNAVAILABLE, "the broker is stopping");
            default -> MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "the metadata quorum failed: " + cause);
        };
    }

    private static CompletableFuture<MetadataCommandReply> refused(ErrorCode error, String message) {
        return CompletableFuture.completedFuture(MetadataCommandReply.refused(error, message));
    }

    /**
     * Index of an image that has all changes committed before this call. A majority of the voters, asked after this
     * call, first confirms that this voter still leads; nothing is written. Fails exceptionally where this voter is not
     * the controller, stops being it, or a majority does not answer in time.
     */
    public CompletableFuture<Long> barrier() {
        return termConfirmation
                .confirm(config.timings().submitTimeoutMs())
                .thenCompose(confirmed -> send(Message.EMPTY, RaftClientRequest.readRequestType()))
                .orTimeout(config.timings().submitTimeoutMs(), TimeUnit.MILLISECONDS)
                .thenApply(reply -> {
                    if (reply.getException() != null) {
                        throw new java.util.concurrent.CompletionException(reply.getException());
                    }
                    return reply.getMessage()
                            .getContent()
                            .asReadOnlyByteBuffer()
                            .getLong();
                });
    }

    /** The Raft group as this voter sees it. */
    public QuorumStatus status() {
        return raft().status(stateMachine.checkpointIndex());
    }

    /** This voter. */
    public Voter self() {
        return self;
    }

    /** The voters that the quorum was formed of. */
    public List<Voter> formation() {
        return formation;
    }

    /** Returns the current voters, as far as this voter knows. */
    public VoterSet voters() {
        return raft().voters();
    }

    /**
     * Returns whether this broker is a voter: false before a controller has added it, and once it learns of its
     * removal.
     */
    public boolean isMember() {
        return raft().isMember();
    }

    /**
     * Transfers leadership to another voter, trying responsive voters with the longest log first. Completes with
     * whether one took over in time, and with false at once if there is none.
     */
    public CompletableFuture<Boolean> transferLeadership(long timeoutMs) {
        return transferLeadership(timeoutMs, Set.of());
    }

    /** Transfers leadership like {@link #transferLeadership(long)}, but tries the {@code avoided} brokers last. */
    public CompletableFuture<Boolean> transferLeadership(long timeoutMs, Set<BrokerId> avoided) {
        if (!raft().isLeader()) {
            return CompletableFuture.completedFuture(true);
        }
        List<QuorumStatus.VoterStatus> successors = status().successors().stream()
                .sorted(Comparator.comparing(voter -> avoided.contains(voter.broker())))
                .toList();
        return transferLeadership(
                new ArrayDeque<>(successors), System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs));
    }

    private CompletableFuture<Boolean> transferLeadership(Deque<QuorumStatus.VoterStatus> successors, long deadlineNs) {
        long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
        QuorumStatus.VoterStatus next = successors.poll();
        if (next == null || leftMs <= 0) {
            return CompletableFuture.completedFuture(false);
        }
        return admin.transferTo(next.voter(), Math.min(leftMs, TRANSFER_ATTEMPT_MS))
                .thenCompose(reply -> {
                    LOG.info("hand-over to broker {}: {}", next.broker(), reply.isOk() ? "done" : reply.message());
                    return reply.isOk()
                            ? CompletableFuture.completedFuture(true)
                            : transferLeadership(successors, deadlineNs);
                });
    }

    CompletableFuture<MetadataCommandReply> stepDown(long timeoutMs) {
        return admin.stepDown(timeoutMs);
    }

    /** Transfers leadership to the given voter. The reply is OK once it leads, or VOTER_NOT_CAUGHT_UP on timeout. */
    public CompletableFuture<MetadataCommandReply> transferTo(Voter voter, long timeoutMs) {
        return admin.transferTo(voter, timeoutMs);
    }

    /**
     * Makes these the voters, one more or one less than the present ones; a new one counts once it has caught up. The
     * reply has the outcome: VOTER_NOT_CAUGHT_UP and VOTER_CHANGE_IN_PROGRESS mean that nothing changed.
     *
     * @param present the result of {@link #voters} when this was decided
     */
    public CompletableFuture<MetadataCommandReply> setVoters(VoterSet present, List<Voter> wanted, long timeoutMs) {
        return admin.setVoters(present, wanted, timeoutMs);
    }

    /** Makes a checkpoint now, so that the log can be purged; the future gives its index. */
    public CompletableFuture<Long> checkpoint() {
        return admin.checkpoint();
    }

    /**
     * Returns the next command that a leader must commit before it may be the controller: it forms a new cluster, and
     * raises the metadata version to the oldest at which brokers serve. So no other command is decided at an older one.
     */
    Optional<MetadataCommand> preparation() {
        ClusterImage image = image();
        if (image.clusterId().isEmpty()) {
            return Optional.of(new MetadataCommand.FormCluster(clusterId(), MetadataVersion.FIRST));
        }
        boolean isNewCluster = image.brokers().isEmpty();
        return image.metadataVersion() < MetadataVersion.OLDEST_SERVED
                ? Optional.of(new MetadataCommand.RaiseMetadataVersion(MetadataVersion.OLDEST_SERVED, isNewCluster))
                : Optional.empty();
    }

    /** Stops the voter; the listeners hear of lost leadership, if any, and nothing afterwards. */
    @Override
    public void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        stateMachine.expectClose();
        earlyElection.close();
        gate.close();
        monitor.close();
        leadership.close();
        server.close();
        RaftCandidacyInterceptor.unregister(RaftGroupMapper.peerId(self), gate);
        submitter.shutdownNow();
    }
}
