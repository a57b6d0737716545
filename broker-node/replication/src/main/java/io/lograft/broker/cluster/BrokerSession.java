package io.lograft.broker.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lograft.broker.cluster.session.BrokerSessionCore;
import io.lograft.broker.cluster.session.BrokerSessionEffect;
import io.lograft.broker.cluster.session.BrokerSessionEvent;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.broker.transport.BrokerChannelFactory;
import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.HandOverRequest;
import io.lograft.metadata.command.IsrProposal;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.ImageDigest;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.BrokerVitals;
import io.lograft.proto.v1.ChangeVotersRequest;
import io.lograft.proto.v1.ChangeVotersResponse;
import io.lograft.proto.v1.LogsReport;
import io.lograft.proto.v1.ProbeResponse;
import io.lograft.proto.v1.SessionRequest;
import io.lograft.proto.v1.SessionResponse;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.RemoteError;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's session with the controller: registers, sends heartbeats and commands, and receives metadata. It performs
 * the I/O for the state machine {@link BrokerSessionCore}. Methods may be called by any thread. State is owned by:
 * metadata loop.
 *
 * <p>The metadata loop itself decides when a heartbeat is due, also in the middle of a long change. A timer on another
 * thread would keep a broker live whose loop is stuck.
 */
public final class BrokerSession implements LogDirectoryControllerLink, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerSession.class);

    private final BrokerSessionConfig config;
    private final EventLoop loop;
    private final BrokerSessionListener listener;
    private final ControllerChannels channels;
    private final ControllerFinder finder;
    private final MetadataImageTracker imageTracker = new MetadataImageTracker();
    private final BrokerToControllerSender calls;
    private final MetadataBarrierBatcher barrier;
    private final StateMachineDriver<BrokerSessionEvent, BrokerSessionEffect> driver;
    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    private Supplier<BrokerVitals> vitals = BrokerVitals::getDefaultInstance;
    private Supplier<Optional<ImageDigest>> digest = Optional::empty;
    private Supplier<Optional<LogsReport>> logs = Optional::empty;
    private BrokerSessionStream stream;
    private volatile ByteString incarnation;
    private volatile String clusterId;
    private volatile long brokerEpoch;
    private volatile long maxIndexAtStart = Long.MAX_VALUE;
    /** Null unless the present stream is registered. */
    private volatile ControllerEndpoint controller;

    /** Creates a session that is idle until {@link #start}. */
    public BrokerSession(
            BrokerSessionConfig config,
            EventLoop loop,
            BrokerChannelFactory dialer,
            BrokerSessionListener listener,
            StateMachineInterceptor<BrokerSessionEvent, BrokerSessionEffect> interceptor) {
        this.config = config;
        this.loop = loop;
        this.listener = listener;
        incarnation = newIncarnation();
        clusterId = config.clusterId();
        channels = new ControllerChannels(dialer);
        finder = new ControllerFinder(loop, channels, config.voters(), this::self);
        calls = new BrokerToControllerSender(
                loop,
                imageTracker,
                () -> controller == null ? null : channels.to(controller),
                config.limits().requestTimeoutMs());
        barrier = new MetadataBarrierBatcher(loop, () -> calls.barrier(clusterId));
        BrokerSessionCore core = new BrokerSessionCore(
                config.broker(),
                config.limits().sessionTimeoutMs(),
                config.limits().lostMax());
        driver = new StateMachineDriver<>(
                core::on, StateMachineDriver.Shell.of(this::execute), loop.clock()::nowMs, interceptor);
    }

    /** Sets the source of the vitals that each heartbeat carries. To be called before {@link #start}. */
    public void reportVitalsFrom(Supplier<BrokerVitals> source) {
        vitals = source;
    }

    /** Sets the source of the digest of this broker's voter. To be called before {@link #start}. */
    public void reportDigestFrom(Supplier<Optional<ImageDigest>> source) {
        digest = source;
    }

    /** Sets the source of the report on unconfirmed metadata. To be called before {@link #start}. */
    public void reportLogsFrom(Supplier<Optional<LogsReport>> source) {
        logs = source;
    }

    /** Starts searching for the controller, and keeps reconnecting until the session is closed or refused. */
    public void start() {
        loop.scheduleEvery(config.limits().heartbeatMs(), () -> driver.on(new BrokerSessionEvent.HeartbeatDue()));
        loop.whileBusy(config.limits().heartbeatMs(), this::keepAlive);
        post(new BrokerSessionEvent.SeekDue(0));
    }

    /** Prevents session timeouts on both sides while the loop is busy with a large metadata change. */
    private void keepAlive() {
        if (controller != null) {
            executeOnStream(new BrokerSessionEffect.SendHeartbeat());
        }
        if (stream != null && stream.hasWaiting()) {
            driver.on(new BrokerSessionEvent.Received());
        }
    }

    /**
     * Requests to be unfenced under this broker epoch, now and whenever the running broker is fenced again.
     *
     * @param lost replicas that may lack records; if they are too many for one command at metadata version 10,
     *     {@link BrokerSessionListener#registered} is called again for the rest
     */
    public void unfence(long epoch, List<LostReplica> lost) {
        post(new BrokerSessionEvent.UnfenceWanted(epoch, List.copyOf(lost)));
    }

    /**
     * Registers under a new epoch, after which {@link #unfence} must be called again. Does nothing once the broker is
     * draining.
     */
    @Override
    public void registerAgain(String reason) {
        post(new BrokerSessionEvent.RegistrationOutdated(reason));
    }

    /**
     * Moves away all leaderships that other brokers can take. If an ISR would become too small without this broker,
     * first waits a limited time for replicas that are catching up.
     */
    public CompletableFuture<Void> drain() {
        post(new BrokerSessionEvent.DrainWanted());
        return drained;
    }

    /** Ends the session; the controller sees a broken stream. */
    @Override
    public void close() {
        loop.execute(() -> {
            driver.on(new BrokerSessionEvent.Closed());
            calls.close();
            channels.close();
        });
    }

    private void post(BrokerSessionEvent event) {
        loop.execute(() -> driver.on(event));
    }

    @Override
    public BrokerRef registration() {
        return new BrokerRef(config.broker(), brokerEpoch);
    }

    @Override
    public long maxIndexAtStart() {
        return maxIndexAtStart;
    }

    /** Returns this process's response to a probe from the controller. */
    public ProbeResponse.Builder identity() {
        return ProbeResponse.newBuilder()
                .setBrokerId(config.broker().value())
                .setBrokerEpoch(brokerEpoch)
                .setIncarnationId(incarnation)
                .setClusterId(clusterId)
                .setHasController(controller != null);
    }

    /** The newest metadata; empty before the first contact with a controller. */
    @Override
    public ClusterImage image() {
        return imageTracker.image();
    }

    /** Adds a listener, which receives the current image, if any, and every later one. */
    public void addListener(MetadataImageListener imageListener) {
        loop.execute(() -> imageTracker.addListener(imageListener));
    }

    /** The epoch of the last registration, 0 before the first. */
    public long brokerEpoch() {
        return brokerEpoch;
    }

    /**
     * Returns the cluster id. It is empty before the first registration, unless the log directories have recorded it.
     */
    public String clusterId() {
        return clusterId;
    }

    /** The controller that this session is with; empty while there is none. */
    public Optional<BrokerId> controller() {
        return Optional.ofNullable(controller).map(ControllerEndpoint::broker);
    }

    /** Returns the last known voters of the metadata quorum, or an empty set if none have been received. */
    public VoterSet voters() {
        return finder.learned();
    }

    /** Sends a voter change to the current controller. Fails with the same errors as a direct call. */
    public CompletableFuture<ChangeVotersResponse> changeVoters(ChangeVotersRequest.Builder change) {
        return calls.changeVoters(change.setClusterId(clusterId).build());
    }

    /**
     * Sends ISR proposals to the controller. Their outcome appears in a later image. Returns false if there is no
     * controller or the loop is overloaded. A full stream drops them too, so the caller must propose again later.
     */
    public boolean proposeIsr(List<IsrProposal> proposals) {
        return sendIfActive(() -> SessionRequest.newBuilder()
                .setIsrProposals(encode(new MetadataCommand.AlterIsr(proposals)))
                .build());
    }

    /**
     * Requests that other brokers take over the leadership of these partitions. Returns false if the request must be
     * retried, like {@link #proposeIsr}.
     */
    public boolean requestLeadershipTransfer(List<HandOverRequest> requests) {
        return sendIfActive(() -> SessionRequest.newBuilder()
                .setHandOver(encode(new MetadataCommand.HandOverLeadership(requests)))
                .build());
    }

    private boolean sendIfActive(Supplier<SessionRequest> request) {
        if (controller == null) {
            return false;
        }
        SessionRequest message = request.get();
        return loop.tryExecute(() -> sendUnlessFull(message));
    }

    private static ByteString encode(MetadataCommand command) {
        return UnsafeByteOperations.unsafeWrap(MetadataCommandCodec.toBytes(command));
    }

    /**
     * Submits a command, and completes once this broker's image contains the change. Waits for a controller up to the
     * request timeout. After {@code OUTCOME_UNKNOWN}, the command may or may not have been applied.
     */
    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        return submit(command, config.limits().requestTimeoutMs());
    }

    /** The time that a command may take unless it has a timeout of its own. */
    public long requestTimeoutMs() {
        return config.limits().requestTimeoutMs();
    }

    /** Submits a command like {@link #submit(MetadataCommand)}, but with the given timeout. */
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command, long timeoutMs) {
        return calls.submit(command, clusterId, timeoutMs);
    }

    /**
     * Completes, with its index, once this broker's image has everything that was committed before the call. Fails
     * exceptionally where no controller confirms that within the request timeout. Callers that wait at the same
     * time share one call to the controller.
     */
    public CompletableFuture<Long> barrier() {
        return barrier.pass();
    }

    /** Completes once this broker's image has that index. A caller that gives up cancels it. */
    public CompletableFuture<Void> whenCaughtUp(long index) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        Runnable task = () -> reached.complete(null);
        loop.execute(() -> imageTracker.whenCaughtUp(index, task));
        reached.whenComplete((done, cancelled) -> {
            if (cancelled != null) {
                loop.execute(() -> imageTracker.removeWaiter(index, task));
            }
        });
        return reached;
    }

    private ControllerEndpoint self() {
        InetSocketAddress own = config.listener().get();
        return new ControllerEndpoint(config.broker(), own.getHostString(), own.getPort());
    }

    // ---- effects

    private void execute(BrokerSessionEffect effect) {
        switch (effect) {
            case BrokerSessionEffect.OnStream onStream -> executeOnStream(onStream);
            case BrokerSessionEffect.ToBroker toBroker -> notifyBroker(toBroker);
            case BrokerSessionEffect.Seek seek ->
                finder.find(
                        clusterId,
                        imageTracker.image(),
                        found -> driver.on(found.<BrokerSessionEvent>map(
                                        at -> new BrokerSessionEvent.ControllerFound(at.broker(), at.host(), at.port()))
                                .orElseGet(() -> new BrokerSessionEvent.SeekFailed(seek.round()))));
            case BrokerSessionEffect.Schedule later -> loop.schedule(later.delayMs(), () -> driver.on(later.event()));
            case BrokerSessionEffect.ChangeIncarnation change -> incarnation = newIncarnation();
            case BrokerSessionEffect.ReportLogs report -> reportLogs(report);
        }
    }

    private void reportLogs(BrokerSessionEffect.ReportLogs report) {
        submit(new MetadataCommand.ReportLogs(new BrokerRef(config.broker(), report.brokerEpoch()), report.lost()))
                .thenAccept(reply -> {
                    if (reply.isOk()) {
                        post(new BrokerSessionEvent.LogsReported(report.brokerEpoch(), report.lost()));
                    } else {
                        LOG.info("a report of broker {} on its logs has failed: {}", config.broker(), reply.message());
                        post(new BrokerSessionEvent.UnfenceRefused(
                                config.limits().heartbeatMs()));
                    }
                });
    }

    private ByteString newIncarnation() {
        UUID id = config.incarnations().get();
        return ByteString.copyFrom(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .flip());
    }

    private void notifyBroker(BrokerSessionEffect.ToBroker effect) {
        switch (effect) {
            case BrokerSessionEffect.Connected connected ->
                listener.registered(connected.brokerEpoch(), connected.isResumed());
            case BrokerSessionEffect.Disconnected disconnected -> listener.disconnected();
            case BrokerSessionEffect.Refused refused ->
                listener.refused(new RemoteError(refused.code(), refused.message(), Map.of()));
            case BrokerSessionEffect.Drained done -> drained.complete(null);
        }
    }

    private void executeOnStream(BrokerSessionEffect.OnStream effect) {
        SessionRequest.Builder request = SessionRequest.newBuilder();
        switch (effect) {
            case BrokerSessionEffect.Register register -> open(register);
            case BrokerSessionEffect.SendUnfence unfence -> {
                // The cluster may be resumed as soon as this broker is unfenced, so the report comes first.
                if (logs.get().isPresent()) {
                    stream.send(heartbeat());
                }
                stream.send(
                        request.setUnfence(encode(new MetadataCommand.UnfenceBroker(registration(), unfence.lost())))
                                .build());
            }
            case BrokerSessionEffect.SendDrain drain ->
                stream.send(request.setDrain(SessionRequest.Drain.getDefaultInstance())
                        .build());
            case BrokerSessionEffect.SendHeartbeat heartbeat -> sendUnlessFull(heartbeat());
            case BrokerSessionEffect.Cancel cancel -> {
                LOG.info(
                        "the session of broker {} with its controller has ended: {}", config.broker(), cancel.reason());
                stream.cancel(cancel.reason());
                stream = null;
                controller = null;
            }
        }
    }

    private SessionRequest heartbeat() {
        SessionRequest.Heartbeat.Builder heartbeat = SessionRequest.Heartbeat.newBuilder()
                .setAppliedIndex(imageTracker.image().index())
                .setWallMs(loop.clock().wallMs())
                .setVitals(vitals.get());
        digest.get()
                .ifPresent(own -> heartbeat
                        .getVoterBuilder()
                        .setTerm(own.term())
                        .setIndex(own.index())
                        .setHash(own.hash()));
        logs.get().ifPresent(heartbeat::setLogs);
        return SessionRequest.newBuilder().setHeartbeat(heartbeat).build();
    }

    private void sendUnlessFull(SessionRequest message) {
        if (controller != null && stream.isReady()) {
            stream.send(message);
        }
    }

    private void open(BrokerSessionEffect.Register register) {
        BrokerSessionEvent.ControllerFound at = register.controller();
        ControllerEndpoint voter = new ControllerEndpoint(at.broker(), at.host(), at.port());
        imageTracker.restart();
        stream = BrokerSessionStream.open(channels.to(voter), loop, new BrokerSessionStream.Events() {
            @Override
            public void received(BrokerSessionStream from, SessionResponse response) {
                if (from == stream) {
                    handle(voter, response);
                }
            }

            @Override
            public void ended(BrokerSessionStream from, RemoteError reason) {
                if (from == stream) {
                    driver.on(new BrokerSessionEvent.StreamFailed(reason.failure()));
                }
            }
        });
        stream.send(SessionRequest.newBuilder()
                .setRegister(registerMessage(register))
                .build());
    }

    private SessionRequest.Register registerMessage(BrokerSessionEffect.Register register) {
        BrokerSessionConfig.Directories directories = register.hasDirectories()
                ? config.directories().get()
                : new BrokerSessionConfig.Directories(List.of(), false);
        return SessionRequest.Register.newBuilder()
                .setClusterId(clusterId)
                .setBrokerId(config.broker().value())
                .setIncarnationId(incarnation)
                .setHost(config.address().host())
                .setPort(config.address().port())
                .setRaft(config.address().raft())
                .addAllDirectoryIds(directories.ids())
                .setHasOfflineDirectories(!directories.isComplete())
                .setMetadataVersion(MetadataVersion.LATEST)
                .setHoldsMetadataVersion(config.holdsMetadataVersion())
                .setBrokerEpoch(register.brokerEpoch())
                .setKnownIndex(imageTracker.image().index())
                .build();
    }

    // ---- messages of the controller

    /**
     * Handles a message from the controller. It is validated like client input, so that it cannot crash this broker.
     */
    private void handle(ControllerEndpoint voter, SessionResponse response) {
        driver.on(new BrokerSessionEvent.Received());
        switch (response.getMessageCase()) {
            case REGISTERED -> registered(voter, response.getRegistered());
            case IMAGE_PART -> imageStep(imageTracker.apply(response.getImagePart()));
            case CHANGE -> imageStep(imageTracker.apply(response.getChange()));
            case ISR_REFUSALS -> proposalsRefused(response.getIsrRefusals());
            case UNFENCE_REFUSED -> unfenceRefused(response.getUnfenceRefused());
            case VOTERS -> votersReceived(response.getVoters());
            case BEAT ->
                listener.clockReceived(
                        response.getBeat().getWallMs(), response.getBeat().getAgreedWallMs());
            case MESSAGE_NOT_SET -> {}
        }
    }

    private void votersReceived(io.lograft.proto.v1.VoterSet message) {
        VoterSet voters;
        Set<BrokerId> stalled;
        try {
            voters = VoterSet.parse(message.getIndex(), message.getVotersList());
            stalled = message.getStalledList().stream().map(BrokerId::new).collect(Collectors.toSet());
        } catch (IllegalArgumentException malformed) {
            drop("it names invalid voters: " + malformed.getMessage());
            return;
        }
        finder.learn(voters);
        listener.votersKnown(voters, stalled);
    }

    private void registered(ControllerEndpoint voter, SessionResponse.Registered response) {
        // The epoch is the index of this process's registration.
        maxIndexAtStart = Math.min(maxIndexAtStart, response.getBrokerEpoch() - 1);
        if (response.getMaxSentIndex() > 0) {
            maxIndexAtStart = Math.min(maxIndexAtStart, response.getMaxSentIndex());
            if (imageTracker.image().index() > response.getMaxSentIndex()) {
                stopAsDiverged();
                return;
            }
        }

        clusterId = response.getClusterId();
        brokerEpoch = response.getBrokerEpoch();
        controller = voter;
        LOG.info(
                "broker {} is registered with controller {} of term {}, epoch {}{}",
                config.broker(),
                voter.broker(),
                response.getControllerTerm(),
                brokerEpoch,
                response.getResumed() ? " (resumed)" : "");
        driver.on(new BrokerSessionEvent.Registered(brokerEpoch, response.getResumed()));
        calls.controllerChanged();
    }

    private void imageStep(MetadataImageTracker.Outcome outcome) {
        switch (outcome) {
            case APPLIED -> driver.on(new BrokerSessionEvent.ImageChanged(imageTracker.image()));
            case UNCHANGED -> {}
            case OUT_OF_STEP ->
                drop("its metadata does not follow this broker's at index "
                        + imageTracker.image().index());
            case DIVERGED -> stopAsDiverged();
            case TOO_OLD ->
                driver.on(new BrokerSessionEvent.StreamFailed(ErrorCode.UNSUPPORTED_VERSION, imageTracker.fault()));
            case MALFORMED -> drop("this build cannot read its metadata: " + imageTracker.fault());
        }
    }

    private void stopAsDiverged() {
        driver.on(new BrokerSessionEvent.Closed());
        listener.diverged(new OutdatedMetadataException(imageTracker.image().index()));
    }

    private void unfenceRefused(SessionResponse.UnfenceRefused refused) {
        LOG.info(
                "broker {} stays fenced for now: {}",
                config.broker(),
                refused.getFailure().getMessage());
        driver.on(new BrokerSessionEvent.UnfenceRefused(refused.getRetryAfterMs()));
    }

    private void proposalsRefused(SessionResponse.IsrRefusals refusals) {
        for (SessionResponse.IsrRefusal refusal : refusals.getRefusalsList()) {
            if (stream != null) {
                proposalRefused(refusal);
            }
        }
    }

    private void proposalRefused(SessionResponse.IsrRefusal refusal) {
        PartitionId partition;
        try {
            partition = new PartitionId(TopicId.fromBytes(refusal.getTopicId().toByteArray()), refusal.getPartition());
        } catch (IllegalArgumentException malformed) {
            drop("it refuses a proposal for an invalid partition: " + malformed.getMessage());
            return;
        }
        ErrorCode error = ErrorCodes.fromProto(refusal.getFailure().getCode());
        listener.proposalRefused(partition, error, refusal.getFailure().getMessage());
    }

    private void drop(String reason) {
        driver.on(new BrokerSessionEvent.StreamFailed(ErrorCode.UNAVAILABLE, reason));
    }
}
