package io.lograft.broker.controller;

import io.lograft.broker.http.StartupWaitReason;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.metadata.ratis.QuorumFormation;
import io.lograft.model.BrokerId;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Explains to operators why this broker does not vote, or why its voter is not ready. Thread-safe. */
final class LocalVoterStatus {
    private static final Logger LOG = LoggerFactory.getLogger(LocalVoterStatus.class);

    private final BrokerId self;
    private final Supplier<Optional<MetadataQuorum>> quorum;

    /** Why no Raft server runs here, although one is expected; empty otherwise. */
    private volatile String note = "";

    private volatile boolean isStalled;
    /** Null where this broker does not vote, or did not when it started. */
    private volatile VoterReadinessChecker voterReadiness;
    /** Why the quorum cannot form yet; empty if this broker is not waiting for that. */
    private volatile String formationBlockedReason = "";

    /** The kind of {@link #formationBlockedReason}, valid while that is not empty. */
    private volatile Set<StartupWaitReason> waits = Set.of();

    LocalVoterStatus(BrokerId self, Supplier<Optional<MetadataQuorum>> quorum) {
        this.self = self;
        this.quorum = quorum;
    }

    /** Records that a voter starts, so that the broker is not ready before that voter is up to date. */
    void starting(VoterReadinessChecker readiness) {
        voterReadiness = readiness;
    }

    /** Records what the formation of the quorum waits for. */
    void waitsFor(Set<StartupWaitReason> kinds) {
        waits = kinds;
    }

    void formationBlocked(String reason) {
        formationBlockedReason = reason;
    }

    void formed() {
        formationBlockedReason = "";
    }

    void started() {
        note = "";
    }

    void cannotStartYet(String reason) {
        note = "voter " + self + " cannot start yet: " + reason;
    }

    void stalledAnnounced(Set<BrokerId> stalled) {
        isStalled = stalled.contains(self);
    }

    /** Records that the running voter has learnt of its removal. */
    void removed() {
        note = removalNote();
        voterReadiness = null;
    }

    String removalNote() {
        return "broker " + self + " was removed from the voters; to make it one again: lograft metadata add-voter "
                + self;
    }

    /** Records why the voter does not start. */
    void continueAsNonVoter(String reason) {
        note = reason;
        formationBlockedReason = "";
        voterReadiness = null;
        LOG.warn("broker {} does not vote in the metadata quorum: {}", self, reason);
    }

    /** Returns true if this broker has started as a voter, and has not given up its vote since. */
    boolean hasStartedAsVoter() {
        return voterReadiness != null;
    }

    /** Returns true if there is a reason why no Raft server runs here. */
    boolean hasObstacle() {
        return !note.isEmpty();
    }

    /** Returns the text of {@link ControllerNode#note}. */
    String note() {
        MetadataQuorum running = quorum.get().orElse(null);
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

    String formationBlockedReason() {
        return formationBlockedReason;
    }

    Set<StartupWaitReason> startupWaits() {
        return formationBlockedReason.isEmpty() ? Set.of() : waits;
    }

    /** Returns the text of {@link ControllerNode#blockedReason}. */
    String blockedReason(long committedIndex) {
        VoterReadinessChecker start = voterReadiness;
        if (start == null) {
            return "";
        }
        MetadataQuorum running = quorum.get().orElse(null);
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
}
