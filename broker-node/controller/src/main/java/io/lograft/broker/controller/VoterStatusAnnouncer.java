package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.metadata.ratis.QuorumFormation;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.SessionResponse;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Informs all brokers, over their sessions with the controller, of the metadata quorum's voters and of which voters are
 * stalled (responding, but with a Raft log that does not advance). It runs {@link StalledVoterMonitor}, and executes
 * the actions that the monitor requests. Owned by: controller loop.
 */
final class VoterStatusAnnouncer {
    private static final Logger LOG = LoggerFactory.getLogger(VoterStatusAnnouncer.class);
    private static final long TICK_MS = 1_000;
    private static final long STALL_MS = 10_000;
    private static final long TRANSFER_TIMEOUT_MS = 5_000;

    private final EventLoop loop;
    private final Consumer<SessionResponse> sessions;
    private final StalledVoterMonitor watch = new StalledVoterMonitor(STALL_MS);
    private VoterSet voters = VoterSet.UNKNOWN;
    private volatile NavigableSet<BrokerId> stalled = new TreeSet<>();
    private MetadataQuorum quorum;

    /** Announces nothing before {@link #quorumStarted}. */
    VoterStatusAnnouncer(EventLoop loop, Consumer<SessionResponse> sessions) {
        this.loop = loop;
        this.sessions = sessions;
        loop.scheduleEvery(TICK_MS, this::tick);
    }

    void quorumStarted(MetadataQuorum started) {
        quorum = started;
    }

    void quorumStopped() {
        quorum = null;
        voters = VoterSet.UNKNOWN;
    }

    /** Announces a new set of voters. */
    void votersChanged(VoterSet now) {
        LOG.info("the voters of the metadata quorum are {}, since index {}", now.voters(), now.index());
        voters = now;
        sessions.accept(message());
    }

    /** The message that names the voters to a new session; empty before they are known. */
    Optional<SessionResponse> greeting() {
        return voters.voters().isEmpty() ? Optional.empty() : Optional.of(message());
    }

    private SessionResponse message() {
        return SessionResponse.newBuilder()
                .setVoters(VoterSetCodec.of(voters, stalled))
                .build();
    }

    /** Returns the voters whose Raft log is known to be stalled. Any thread. */
    NavigableSet<BrokerId> stalled() {
        return stalled;
    }

    /** Records the controller's list of stalled voters. */
    void stalledAnnounced(Set<BrokerId> standing) {
        watch.stalledAnnounced(standing);
    }

    private void tick() {
        if (quorum == null) {
            return;
        }
        boolean isLeader = quorum.isController();
        List<StalledVoterMonitor.Effect> effects =
                watch.observe(quorum.status(), isLeader, loop.clock().nowMs());
        // Each session has this, by its greeting or by a message since.
        Set<BrokerId> announced = stalled;
        stalled = watch.stalled();
        // First, so that the next leader knows it when it takes over.
        if (isLeader && !announced.equals(stalled) && !voters.voters().isEmpty()) {
            sessions.accept(message());
        }
        effects.forEach(this::carryOut);
    }

    private void carryOut(StalledVoterMonitor.Effect effect) {
        switch (effect) {
            case StalledVoterMonitor.Effect.Alarm alarm ->
                LOG.error(
                        "voter {} answers, but its metadata log is stalled at {} while {} is committed",
                        alarm.voter(),
                        alarm.matchIndex(),
                        alarm.commitIndex());
            case StalledVoterMonitor.Effect.TransferLeadership transfer -> {
                LOG.warn("handing over, so that another leader can help voter {} catch up", transfer.stalled());
                var unused = quorum.transferLeadership(TRANSFER_TIMEOUT_MS);
            }
            case StalledVoterMonitor.Effect.ReplacementNeeded needed ->
                LOG.error(
                        "voter {} is still stalled, and another leader did not help. {}",
                        needed.voter(),
                        QuorumFormation.replacementAdvice(needed.voter()));
            case StalledVoterMonitor.Effect.Recovered recovered ->
                LOG.info("the metadata log of voter {} is advancing again", recovered.voter());
            case StalledVoterMonitor.Effect.Silent silent ->
                LOG.warn("voter {} does not answer the controller", silent.voter());
            case StalledVoterMonitor.Effect.RespondsAgain responding ->
                LOG.info("voter {} answers the controller again", responding.voter());
        }
    }
}
