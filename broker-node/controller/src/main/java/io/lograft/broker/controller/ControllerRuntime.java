package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.HandOverRequest;
import io.lograft.metadata.command.IsrProposal;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.UncleanElection;
import io.lograft.metadata.ratis.ImageDigest;
import io.lograft.metadata.ratis.MetadataCommitListener;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.SessionResponse;
import io.lograft.wire.ErrorCodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controller role on a voter. It holds the brokers' sessions, fences brokers as {@link BrokerLivenessTracker}
 * decides, and pushes every metadata change to all sessions. Sessions are refused while this voter is not the
 * controller. Owned by: controller loop, except for the listener methods, which only post to it.
 *
 * <p>Each voter keeps the metadata loaded, so a new controller only applies the entries that it still lacks.
 */
final class ControllerRuntime implements MetadataCommitListener {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerRuntime.class);
    private static final long TICK_MS = 50;
    private static final int UNFENCE_RETRY_MS = 500;
    private static final long REACHABILITY_CHECK_MS = 250;
    private static final long CLOCK_CHECK_MS = 1_000;
    private static final long TRANSFER_TIMEOUT_MS = 5_000;

    private final BrokerId self;
    private final EventLoop loop;
    private final ControllerSettings settings;
    private final ControllerToBrokerProbe probe;
    private final UnreadHeartbeatBarrier heartbeats;
    private final MetadataQuorumClient commands;
    private final BrokerLivenessTracker liveness;
    private final BrokerClockSkewDetector clocks = new BrokerClockSkewDetector();
    private final ControllerCommandBatcher<IsrProposal> proposals;
    private final ControllerCommandBatcher<HandOverRequest> leadershipTransfers;
    private final Map<BrokerId, SessionStreamToBroker> sessions = new HashMap<>();
    private final PendingFindControllerRequests waiters;
    private final UnreachableControllerDetector reach;
    private final BrokerHealthRuntime health;
    private final MetadataConflictMonitor conflicts;
    private final MetadataVersionUpgrader versions = new MetadataVersionUpgrader(this);
    private volatile NavigableMap<BrokerId, Long> wrongClocks = new TreeMap<>();
    private Supplier<Optional<SessionResponse>> greeting = Optional::empty;
    private volatile MetadataQuorumAccess quorum;
    private ClusterImage image = ClusterImage.empty();
    private Optional<BrokerId> lastOtherLeader = Optional.empty();
    private boolean isController;
    private long term = -1;
    private SentMetadataTracker sent = new SentMetadataTracker(image);

    ControllerRuntime(
            BrokerId self,
            EventLoop loop,
            ControllerSettings settings,
            ControllerToBrokerProbe probe,
            UnreadHeartbeatBarrier heartbeats,
            MetadataQuorumClient commands) {
        this.self = self;
        this.commands = commands;
        this.loop = loop;
        this.settings = settings;
        this.probe = probe;
        this.heartbeats = heartbeats;
        this.liveness = new BrokerLivenessTracker(settings.liveness());
        this.proposals = ControllerCommandBatcher.of(
                loop,
                IsrProposal::partition,
                MetadataCommand.AlterIsr::new,
                this::submit,
                SessionStreamToBroker::refuseProposal);
        this.leadershipTransfers = ControllerCommandBatcher.of(
                loop,
                HandOverRequest::partition,
                MetadataCommand.HandOverLeadership::new,
                this::submit,
                (peer, request, reply) -> LOG.info("refused: {}", reply.message()));
        this.waiters = new PendingFindControllerRequests(loop);
        // Twice the time that a broker has to reach a new controller, since all may be late on a busy machine.
        this.reach = new UnreachableControllerDetector(settings.liveness().sessionTimeoutMs() * 2);
        this.health =
                new BrokerHealthRuntime(self, loop, this, settings.liveness().sessionTimeoutMs());
        this.conflicts = new MetadataConflictMonitor(this, loop);
        loop.scheduleEvery(TICK_MS, this::tick);
        loop.scheduleEvery(REACHABILITY_CHECK_MS, this::resignIfUnreachable);
        loop.scheduleEvery(CLOCK_CHECK_MS, this::compareClocks);
        new ControllerPartitionMaintenance(this, settings).start(loop);
        versions.start(loop);
    }

    /** The quorum runs from now on. Any thread. */
    void quorumStarted(MetadataQuorumAccess started) {
        quorum = started;
    }

    /** This broker votes no more. Any thread; the quorum is closed, so this is not the controller. */
    void quorumStopped() {
        quorum = null;
    }

    /** Sets the message that follows each registration. To be called before anything else. */
    void greetWith(Supplier<Optional<SessionResponse>> source) {
        greeting = source;
    }

    CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        return commands.submit(command);
    }

    /** Submits a command that no caller waits for, so a refusal goes to the log. */
    void submitOrWarn(MetadataCommand command) {
        submit(command).thenAccept(reply -> {
            if (!reply.isOk()) {
                LOG.warn("a command of the controller was refused: {}: {}", reply.error(), reply.message());
            }
        });
    }

    // ---- listeners; any thread

    @Override
    public void onCommitted(long index, long previousIndex, List<MetadataRecord> records, ClusterImage now) {
        loop.execute(() -> changed(index, previousIndex, records, now));
    }

    @Override
    public void onImage(ClusterImage whole) {
        loop.execute(() -> {
            image = whole;
            // The sessions have an older state, and get the whole new one.
            if (isLeading()) {
                sessions.values().forEach(peer -> peer.sendImage(whole, -1));
            }
        });
    }

    void becameController(long newTerm) {
        loop.execute(() -> elected(newTerm));
    }

    void lostController() {
        loop.execute(this::deposed);
    }

    // ---- on the loop

    private void changed(long index, long previousIndex, List<MetadataRecord> records, ClusterImage now) {
        if (isController) {
            UncleanElection.between(image, now, Optional.of(records))
                    .forEach(election -> LOG.warn("{}", election.describe()));
        }
        image = now;
        if (isController && records.stream().anyMatch(ControllerRuntime::isAboutABroker)) {
            liveness.changed(now, loop.clock().nowMs());
        }
        if (sessions.isEmpty() || !isLeading()) {
            return;
        }
        SessionResponse.Change.Builder change =
                SessionResponse.Change.newBuilder().setIndex(index).setPreviousIndex(previousIndex);
        records.forEach(record -> change.addRecords(SessionStreamToBroker.encode(record)));
        SessionResponse message = SessionResponse.newBuilder().setChange(change).build();
        sessions.values().forEach(peer -> peer.sendChange(message, index));
    }

    /**
     * Returns false as soon as this voter is in a later term, which may be before {@link #deposed} runs. It must not pass on
     * its successor's changes, because {@link SentMetadataTracker} relies on that.
     */
    private boolean isLeading() {
        MetadataQuorumAccess voting = quorum;
        return isController && (voting == null || voting.status().term() == term);
    }

    private static boolean isAboutABroker(MetadataRecord record) {
        return record instanceof MetadataRecord.BrokerRecord || record instanceof MetadataRecord.RemoveBrokerRecord;
    }

    private void elected(long newTerm) {
        isController = true;
        term = newTerm;
        sent = new SentMetadataTracker(image);
        health.beginTerm();
        LOG.info("broker {} is the controller of term {}, at index {}", self, newTerm, image.index());
        List<BrokerLivenessEffect> effects = new ArrayList<>();
        liveness.elected(image, lastOtherLeader, loop.clock().nowMs(), effects);
        execute(effects);
        waiters.release();
    }

    private void deposed() {
        isController = false;
        LOG.info("broker {} is not the controller any more", self);
        conflicts.deposed();
        proposals.clear();
        leadershipTransfers.clear();
        List<SessionStreamToBroker> open = List.copyOf(sessions.values());
        sessions.clear();
        open.forEach(
                peer -> peer.close(ErrorCode.NOT_CONTROLLER, "broker " + self + " is not the controller any more"));
    }

    private void tick() {
        if (isController) {
            liveness.suspect()
                    .filter(this::hasVoterResponded)
                    .ifPresent(former ->
                            liveness.voterResponded(former, loop.clock().nowMs()));
            if (liveness.nextDeadlineMs() <= loop.clock().nowMs()) {
                heartbeats.afterAllArrived(this::fenceOverdue);
            }
            return;
        }
        MetadataQuorumAccess voting = quorum;
        if (voting != null) {
            Optional<BrokerId> leader = voting.leader().filter(id -> !id.equals(self));
            if (leader.isPresent()) {
                lastOtherLeader = leader;
            }
        }
    }

    private boolean hasVoterResponded(BrokerId broker) {
        MetadataQuorumAccess voting = quorum;
        return voting != null
                && voting.isController()
                && voting.status()
                        .of(broker)
                        .filter(QuorumStatus.VoterStatus::isResponsive)
                        .isPresent();
    }

    /**
     * Brokers whose clocks are wrong, with the milliseconds that they are ahead; known to the controller alone. Any
     * thread.
     */
    NavigableMap<BrokerId, Long> wrongClocks() {
        return wrongClocks;
    }

    private void compareClocks() {
        NavigableMap<BrokerId, Long> now = isController
                ? clocks.skewedBrokers(loop.clock().wallMs(), loop.clock().nowMs())
                : new TreeMap<>();
        if (!now.keySet().equals(wrongClocks.keySet())) {
            now.forEach((broker, aheadMs) -> LOG.warn(
                    "the clock of broker {} is {} s {} the clocks of most brokers",
                    broker,
                    Math.abs(aheadMs) / 1_000,
                    aheadMs > 0 ? "ahead of" : "behind"));
        }
        wrongClocks = now;
    }

    private void fenceOverdue(long heardUntilMs) {
        if (isController) {
            List<BrokerLivenessEffect> effects = new ArrayList<>();
            liveness.controllerStalled(heardUntilMs, loop.clock().nowMs());
            liveness.tick(heardUntilMs, effects);
            execute(effects);
        }
    }

    /** Transfers the controller role if other voters respond, but no broker reaches this controller. */
    private void resignIfUnreachable() {
        MetadataQuorumAccess voting = quorum;
        boolean isActive = isController && voting != null;
        boolean isReached =
                !heartbeats.isHeldUp() && sessions.keySet().stream().anyMatch(broker -> !broker.equals(self));
        List<BrokerId> successors = isActive && !isReached
                ? voting.status().successors().stream()
                        .map(QuorumStatus.VoterStatus::broker)
                        .toList()
                : List.of();
        if (reach.observe(
                isActive, isReached, !successors.isEmpty(), loop.clock().nowMs())) {
            LOG.warn(
                    "handing over as the controller: no other broker reaches {}, though voters {} answer on their Raft"
                            + " ports; {}",
                    describeSelf(),
                    successors,
                    heartbeats.isHeldUp()
                            ? "a network thread of this broker is blocked, so check its disks"
                            : "check listeners and advertised.address of this broker");
            var unused = voting.transferLeadership(TRANSFER_TIMEOUT_MS, sickBrokers());
        }
    }

    /** Transfers the controller role to another voter, if there is one. */
    void resign(String reason) {
        MetadataQuorumAccess voting = quorum;
        if (voting != null) {
            var unused = voting.transferLeadership(TRANSFER_TIMEOUT_MS, sickBrokers());
            LOG.warn("handing over as the controller: {}", reason);
        }
    }

    /** Two sick voters would otherwise hand the controller role back and forth. */
    private Set<BrokerId> sickBrokers() {
        return image().brokers().values().stream()
                .filter(broker -> !broker.verdicts().isEmpty())
                .map(BrokerImage::id)
                .collect(Collectors.toSet());
    }

    BrokerHealthRuntime health() {
        return health;
    }

    MetadataConflictMonitor conflicts() {
        return conflicts;
    }

    /** Compares another voter's image with this one's. */
    ImageDigest.Comparison compare(ImageDigest other) {
        MetadataQuorumAccess voting = quorum;
        return voting == null ? ImageDigest.Comparison.UNKNOWN : voting.compare(other);
    }

    private void execute(List<BrokerLivenessEffect> effects) {
        for (BrokerLivenessEffect effect : effects) {
            switch (effect) {
                case BrokerLivenessEffect.Fence fence -> {
                    LOG.info("fencing {}", fence.brokers());
                    submitOrWarn(new MetadataCommand.FenceBrokers(fence.brokers()));
                }
                case BrokerLivenessEffect.Probe wanted ->
                    probe.probe(wanted.broker().id(), result -> probed(wanted.broker(), result));
            }
        }
    }

    private void probed(BrokerRef broker, ControllerToBrokerProbe.Result result) {
        long nowMs = loop.clock().nowMs();
        switch (result) {
            case ControllerToBrokerProbe.Result.Responded responded ->
                liveness.probeSucceeded(broker, responded.response().getBrokerEpoch(), nowMs);
            case ControllerToBrokerProbe.Result.ConnectionRefused nobody -> liveness.probeRefused(broker, nowMs);
            case ControllerToBrokerProbe.Result.NoResponse noResponse ->
                loop.schedule(TICK_MS, () -> probeAgain(broker));
        }
        tick();
    }

    private void probeAgain(BrokerRef broker) {
        if (isController) {
            List<BrokerLivenessEffect> effects = new ArrayList<>();
            liveness.probeTimedOut(broker, effects);
            execute(effects);
        }
    }

    /** Raises the metadata version, or says why that is not possible. */
    CompletableFuture<MetadataCommandReply> upgrade(int version) {
        if (!isController) {
            return CompletableFuture.completedFuture(MetadataCommandReply.refused(
                    ErrorCode.NOT_CONTROLLER, "broker " + self + " is not the controller"));
        }
        return versions.raise(version);
    }

    /** Returns the voters, or an empty list while the quorum is not running. */
    List<BrokerId> voters() {
        MetadataQuorumAccess voting = quorum;
        return voting == null
                ? List.of()
                : voting.voters().addresses().stream().map(VoterAddress::broker).toList();
    }

    /** The last metadata version that each broker with a session knows. */
    Map<BrokerId, Integer> knownVersions() {
        Map<BrokerId, Integer> known = new HashMap<>();
        sessions.forEach((broker, peer) -> known.put(broker, peer.metadataVersion()));
        return known;
    }

    /** Returns a broker with a session that does not want the metadata version to rise by itself. */
    Optional<BrokerId> versionHolder() {
        return sessions.keySet().stream()
                .filter(broker -> sessions.get(broker).holdsMetadataVersion())
                .min(Comparator.naturalOrder());
    }

    /** Runs the callback once this broker is the controller, or when the wait times out. */
    void whenController(long waitMs, Runnable respond) {
        if (isController) {
            respond.run();
        } else {
            waiters.add(waitMs, respond);
        }
    }

    /** Sends to all sessions. */
    void broadcast(SessionResponse message) {
        sessions.values().forEach(peer -> peer.send(message));
    }

    /** Returns true if this broker is the active controller. */
    boolean isController() {
        return isController;
    }

    ClusterImage image() {
        return image;
    }

    /** This broker and where it is reached, for messages. */
    String describeSelf() {
        return "broker " + self
                + image.broker(self).map(own -> " at " + own.address()).orElse("");
    }

    BrokerLivenessTracker.Holder holder(BrokerId broker) {
        return liveness.holder(broker);
    }

    /** Joins a stream to a registration that has just been committed. */
    void openNew(SessionStreamToBroker peer, BrokerRef ref) {
        open(peer, ref, false, -1, maxSentIndexOf(ref.id()));
    }

    /**
     * Joins a stream to an earlier registration of the same process. If the broker has metadata that this controller
     * cannot account for, either a later controller exists or the quorum has gone back. A barrier tells which.
     */
    void openAgain(SessionStreamToBroker peer, BrokerRef ref, boolean isResumed, long knownIndex) {
        MetadataQuorumAccess voting = quorum;
        long maxSentIndex = maxSentIndexOf(ref.id());
        if (voting == null || maxSentIndex == 0 || knownIndex <= maxSentIndex) {
            open(peer, ref, isResumed, knownIndex, 0);
            return;
        }
        voting.barrier()
                .whenComplete((index, failure) -> loop.execute(() -> {
                    boolean isStillRegistered =
                            image.broker(ref.id()).map(BrokerImage::ref).equals(Optional.of(ref));
                    if (failure == null && isStillRegistered) {
                        open(peer, ref, isResumed, knownIndex, maxSentIndexOf(ref.id()));
                    } else {
                        peer.close(ErrorCode.NOT_CONTROLLER, "broker " + self + " cannot confirm this session");
                    }
                }));
    }

    /** Returns 0 while the former controller may be of a build that passes on its successor's changes. */
    private long maxSentIndexOf(BrokerId broker) {
        return image.supports(Feature.SENT_INDEXES) ? sent.maxIndexOf(broker, image) : 0;
    }

    private void open(
            SessionStreamToBroker peer, BrokerRef ref, boolean isResumed, long knownIndex, long maxSentIndex) {
        if (peer.isClosed()) {
            return;
        }
        if (!isLeading()) {
            peer.close(ErrorCode.NOT_CONTROLLER, "broker " + self + " is not the controller any more");
            return;
        }
        SessionStreamToBroker old = sessions.put(ref.id(), peer);
        if (old != null && old != peer) {
            old.close(
                    old.ref().equals(ref) ? ErrorCode.UNAVAILABLE : ErrorCode.STALE_BROKER_EPOCH,
                    "broker " + ref.id() + " has opened another session");
        }
        liveness.opened(ref, loop.clock().nowMs());
        // A broker that is ahead stops without taking an image, and must get the same answer at its next start.
        if (maxSentIndex == 0 || knownIndex <= maxSentIndex) {
            sent.served(ref.id());
        }
        peer.registered(
                ref,
                SessionResponse.Registered.newBuilder()
                        .setClusterId(image.clusterId())
                        .setControllerId(self.value())
                        .setControllerTerm(term)
                        .setBrokerEpoch(ref.epoch())
                        .setResumed(isResumed)
                        .setMaxSentIndex(maxSentIndex)
                        .setSessionTimeoutMs((int) settings.liveness().sessionTimeoutMs())
                        .build());
        greeting.get().ifPresent(peer::send);
        peer.sendImage(image, isResumed ? knownIndex : -1);
        // At once, so that the cluster has its version before its last broker is ready.
        versions.raiseOrWait();
    }

    void messageReceived(SessionStreamToBroker peer) {
        liveness.messageReceived(peer.ref(), loop.clock().nowMs());
    }

    /** Responds to a heartbeat. {@code brokerWallMs} is the broker's wall-clock time, or 0 if it sent none. */
    void heartbeat(SessionStreamToBroker peer, long brokerWallMs) {
        long nowMs = loop.clock().nowMs();
        clocks.record(peer.ref().id(), brokerWallMs, nowMs);
        peer.send(SessionResponse.newBuilder()
                .setBeat(SessionResponse.Beat.newBuilder()
                        .setIndex(image.index())
                        .setWallMs(loop.clock().wallMs())
                        .setAgreedWallMs(clocks.agreedWallMs(nowMs)))
                .build());
    }

    void propose(SessionStreamToBroker peer, MetadataCommand.AlterIsr command) {
        proposals.add(peer, command.proposals());
    }

    /** Queues a broker's requests to transfer partition leaderships. Requests in another broker's name are dropped. */
    void requestLeadershipTransfer(SessionStreamToBroker peer, MetadataCommand.HandOverLeadership command) {
        List<HandOverRequest> own = command.requests().stream()
                .filter(request -> request.leader().equals(peer.ref()))
                .toList();
        LOG.info("broker {} asks that others lead {} of its partitions", peer.ref(), own.size());
        leadershipTransfers.add(peer, own);
    }

    void unfence(SessionStreamToBroker peer, MetadataCommand.UnfenceBroker command) {
        long delayMs = liveness.unfenceDelayMs(peer.ref().id(), loop.clock().nowMs());
        if (delayMs > 0) {
            refuseUnfence(peer, ErrorCode.BUSY, "it has reconnected too often recently", (int) delayMs);
            return;
        }
        submit(command)
                .thenAccept(reply -> loop.execute(() -> {
                    if (!reply.isOk()) {
                        refuseUnfence(peer, reply.error(), reply.message(), UNFENCE_RETRY_MS);
                    }
                }));
    }

    private static void refuseUnfence(SessionStreamToBroker peer, ErrorCode error, String message, int retryAfterMs) {
        peer.send(SessionResponse.newBuilder()
                .setUnfenceRefused(SessionResponse.UnfenceRefused.newBuilder()
                        .setFailure(ErrorCodes.failure(error, message))
                        .setRetryAfterMs(retryAfterMs))
                .build());
    }

    void drain(SessionStreamToBroker peer) {
        LOG.info("broker {} is about to stop", peer.ref());
        submitOrWarn(MetadataCommand.DrainBroker.forShutdown(peer.ref()));
    }

    /** A session's stream is gone. */
    void streamBroke(SessionStreamToBroker peer) {
        peer.ended();
        if (peer.ref() == null || !sessions.remove(peer.ref().id(), peer)) {
            return;
        }
        if (isController) {
            LOG.info("the session of broker {} broke", peer.ref());
            List<BrokerLivenessEffect> effects = new ArrayList<>();
            liveness.streamBroke(peer.ref(), loop.clock().nowMs(), effects);
            execute(effects);
        }
    }
}
