package io.lograft.broker.controller;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.QuorumFormation;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * Validates changes of the metadata quorum's voters before they begin, from the leader's view. Raft itself keeps
 * concurrent changes safe; these rules prevent an operator from creating a quorum without a working majority. Pure.
 */
final class VoterChangeValidator {
    /** With so many entries to go a voter takes over within a few milliseconds. */
    static final long LAG_MAX = 100;

    private VoterChangeValidator() {}

    /** Why the broker may not become a voter; empty where it may. */
    static Optional<MetadataCommandReply> refuseAdding(BrokerId broker, QuorumStatus status, ClusterImage image) {
        Optional<QuorumStatus.VoterStatus> present = status.of(broker);
        if (present.isPresent()) {
            return refusal(
                    ErrorCode.ALREADY_A_VOTER,
                    "broker " + broker + " is a voter already, with directory "
                            + present.get().voter().directoryId()
                            + (present.get().isResponsive() ? "" : ", but is silent")
                            + ". If it has lost that directory: " + QuorumFormation.replacementAdvice(broker));
        }
        Optional<BrokerImage> known = image.broker(broker);
        if (known.isEmpty()) {
            return refusal(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + broker);
        }
        if (!known.get().isLive()) {
            return refusal(
                    ErrorCode.BROKER_FENCED,
                    "broker " + broker + " at " + known.get().address()
                            + " is fenced; it must be live to become a voter");
        }
        int size = status.voters().size() + 1;
        long answering = answering(status) + 1;
        return majorityOf(size, answering, "with broker " + broker);
    }

    /** Why the broker may not stop being a voter; empty where it may. */
    static Optional<MetadataCommandReply> refuseRemoving(BrokerId broker, QuorumStatus status) {
        Optional<QuorumStatus.VoterStatus> leaving = status.of(broker);
        if (leaving.isEmpty()) {
            return refusal(ErrorCode.UNKNOWN_VOTER, "broker " + broker + " is not one of the voters " + ids(status));
        }
        int size = status.voters().size() - 1;
        if (size == 0) {
            return refusal(
                    ErrorCode.MAJORITY_WOULD_BE_LOST,
                    "broker " + broker + " is the only voter; add another one before it is removed");
        }
        long answering = answering(status) - (leaving.get().isResponsive() ? 1 : 0);
        return majorityOf(size, answering, "without broker " + broker);
    }

    /** Why leadership may not move there; empty where it may. */
    static Optional<MetadataCommandReply> refuseTransfer(BrokerId broker, QuorumStatus status) {
        Optional<QuorumStatus.VoterStatus> next = status.of(broker);
        if (next.isEmpty()) {
            return refusal(ErrorCode.UNKNOWN_VOTER, "broker " + broker + " is not one of the voters " + ids(status));
        }
        if (!next.get().isResponsive()) {
            return refusal(
                    ErrorCode.VOTER_NOT_CAUGHT_UP,
                    "voter " + broker + " has not answered the leader for "
                            + next.get().silentMs() + " ms");
        }
        long lag = status.commitIndex() - next.get().matchIndex();
        return lag <= LAG_MAX
                ? Optional.empty()
                : refusal(
                        ErrorCode.VOTER_NOT_CAUGHT_UP,
                        "voter " + broker + " lacks " + lag + " entries of the metadata log, at most " + LAG_MAX
                                + " are allowed");
    }

    /**
     * Maps {@code NOT_CONTROLLER} to {@code OUTCOME_UNKNOWN} for a started change, which the next controller may still
     * complete.
     */
    static MetadataCommandReply ofBegunChange(MetadataCommandReply reply) {
        return reply.error() == ErrorCode.NOT_CONTROLLER
                ? MetadataCommandReply.refused(
                        ErrorCode.OUTCOME_UNKNOWN, "the controller lost its leadership during the change")
                : reply;
    }

    /** Treats the retry of an addition or removal as successful if the change has already been applied. */
    static MetadataCommandReply ofRepeatedChange(MetadataCommandReply reply) {
        boolean isMade = reply.error() == ErrorCode.ALREADY_A_VOTER || reply.error() == ErrorCode.UNKNOWN_VOTER;
        return isMade ? MetadataCommandReply.OK : reply;
    }

    /**
     * Returns true just after a leader change, while a refusal might only mean that the voters' first responses are in
     * flight.
     */
    static boolean awaitsFirstResponses(QuorumStatus status) {
        return status.voters().stream().anyMatch(voter -> voter.isInContact() && !voter.isResponsive());
    }

    /**
     * Whether a voter has been removed, going by what the controller says.
     *
     * @param hasVoted it is one as far as it knows, or was one while its process ran
     * @param local the voters as its own log has them
     * @param announced the voters that the controller names, after a change that is complete; older ones than its own
     *     may be from before it was added
     */
    static boolean isRemoved(Voter self, boolean hasVoted, VoterSet local, VoterSet announced) {
        return hasVoted && !announced.voters().isEmpty() && !announced.has(self) && announced.index() >= local.index();
    }

    private static Optional<MetadataCommandReply> majorityOf(int size, long answering, String change) {
        int needed = size / 2 + 1;
        return answering >= needed
                ? Optional.empty()
                : refusal(
                        ErrorCode.MAJORITY_WOULD_BE_LOST,
                        change + " there would be " + size + " voters, of which " + answering + " answer and " + needed
                                + " are needed");
    }

    private static long answering(QuorumStatus status) {
        return status.voters().stream()
                .filter(QuorumStatus.VoterStatus::isResponsive)
                .count();
    }

    private static List<BrokerId> ids(QuorumStatus status) {
        return status.voters().stream().map(QuorumStatus.VoterStatus::broker).toList();
    }

    private static Optional<MetadataCommandReply> refusal(ErrorCode code, String message) {
        return Optional.of(MetadataCommandReply.refused(code, message));
    }
}
