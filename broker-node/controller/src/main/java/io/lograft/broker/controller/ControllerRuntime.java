package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.UncleanElection;
import io.lograft.metadata.ratis.ImageDigest;
import io.lograft.metadata.ratis.MetadataCommitListener;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controller role on a voter: it follows the quorum's elections and commits, and passes them on to the parts
 * of the role. {@link ControllerSessions} sends the metadata to the brokers, {@link SessionRequestHandler} serves their
 * requests, and {@link BrokerLivenessRuntime} fences them. Owned by: controller loop, except for the listener methods,
 * which only post to it.
 *
 * <p>Each voter keeps the metadata loaded, so a new controller only applies the entries that it still lacks.
 */
final class ControllerRuntime implements MetadataCommitListener {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerRuntime.class);
    private static final long TRANSFER_TIMEOUT_MS = 5_000;

    private final BrokerId self;
    private final EventLoop loop;
    private final MetadataQuorumClient commands;
    private final BrokerLivenessRuntime liveness;
    private final ControllerSessions sessions;
    private final SessionRequestHandler requests;
    private final PendingFindControllerRequests waiters;
    private final BrokerClockMonitor clocks;
    private final BrokerHealthRuntime health;
    private final MetadataConflictMonitor conflicts;
    private final MetadataVersionUpgrader versions = new MetadataVersionUpgrader(this);

    /** Null while the quorum is not running. */
    private volatile MetadataQuorumAccess quorum;

    private ClusterImage image = ClusterImage.empty();
    private boolean isController;
    private long term = -1;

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
        long sessionTimeoutMs = settings.liveness().sessionTimeoutMs();
        this.liveness = new BrokerLivenessRuntime(self, loop, this, probe, heartbeats, settings.liveness());
        this.sessions = new ControllerSessions(self, loop, this, sessionTimeoutMs);
        this.requests = new SessionRequestHandler(loop, this);
        this.waiters = new PendingFindControllerRequests(loop);
        this.clocks = new BrokerClockMonitor(loop, this);
        this.health = new BrokerHealthRuntime(self, loop, this, sessionTimeoutMs);
        this.conflicts = new MetadataConflictMonitor(this, loop);
        liveness.start();
        new ControllerReachabilityMonitor(self, loop, this, heartbeats, sessionTimeoutMs).start();
        clocks.start();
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
            sessions.sendImage(whole);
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
        liveness.committed(records);
        sessions.sendChange(index, previousIndex, records);
    }

    /**
     * Returns false as soon as this voter is in a later term, which may be before {@link #deposed} runs. It must not pass on
     * its successor's changes, because {@link SentMetadataTracker} relies on that.
     */
    boolean isLeading() {
        MetadataQuorumAccess voting = quorum;
        return isController && (voting == null || voting.status().term() == term);
    }

    private void elected(long newTerm) {
        isController = true;
        term = newTerm;
        sessions.beginTerm();
        health.beginTerm();
        LOG.info("broker {} is the controller of term {}, at index {}", self, newTerm, image.index());
        liveness.beginTerm();
        waiters.release();
    }

    private void deposed() {
        isController = false;
        LOG.info("broker {} is not the controller any more", self);
        conflicts.deposed();
        requests.endTerm();
        sessions.endTerm();
    }

    /** Transfers the controller role to another voter, if there is one. */
    void resign(String reason) {
        MetadataQuorumAccess voting = quorum;
        if (voting != null) {
            handOver(voting);
            LOG.warn("handing over as the controller: {}", reason);
        }
    }

    /** Asks the quorum for another leader. The caller logs the reason. */
    void handOver(MetadataQuorumAccess voting) {
        var unused = voting.transferLeadership(TRANSFER_TIMEOUT_MS, sickBrokers());
    }

    /** Two sick voters would otherwise hand the controller role back and forth. */
    private Set<BrokerId> sickBrokers() {
        return image().brokers().values().stream()
                .filter(broker -> !broker.verdicts().isEmpty())
                .map(BrokerImage::id)
                .collect(Collectors.toSet());
    }

    /** Compares another voter's image with this one's. */
    ImageDigest.Comparison compare(ImageDigest other) {
        MetadataQuorumAccess voting = quorum;
        return voting == null ? ImageDigest.Comparison.UNKNOWN : voting.compare(other);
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

    /** Runs the callback once this broker is the controller, or when the wait times out. */
    void whenController(long waitMs, Runnable respond) {
        if (isController) {
            respond.run();
        } else {
            waiters.add(waitMs, respond);
        }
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

    long term() {
        return term;
    }

    /** Returns the quorum, or null while it is not running. */
    MetadataQuorumAccess quorum() {
        return quorum;
    }

    // ---- the parts

    ControllerSessions sessions() {
        return sessions;
    }

    SessionRequestHandler requests() {
        return requests;
    }

    BrokerLivenessRuntime liveness() {
        return liveness;
    }

    BrokerClockMonitor clocks() {
        return clocks;
    }

    MetadataVersionUpgrader versions() {
        return versions;
    }

    BrokerHealthRuntime health() {
        return health;
    }

    MetadataConflictMonitor conflicts() {
        return conflicts;
    }
}
