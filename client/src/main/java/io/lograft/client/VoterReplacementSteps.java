package io.lograft.client;

import io.lograft.model.ErrorCode;
import java.util.Optional;

/**
 * The steps that remain to replace a voter of the metadata quorum. They follow from the cluster's state alone, so an
 * interrupted replacement can be repeated. Pure.
 */
enum VoterReplacementSteps {
    /** The broker votes, and the leader hears it. */
    NOTHING,
    REMOVE_AND_ADD,
    /** The former voter is removed already. */
    ADD;

    /** Throws {@link LograftException} if the replacement could not be completed, so that nothing is removed. */
    static VoterReplacementSteps of(int brokerId, ClusterDescription cluster, QuorumDescription quorum) {
        ClusterDescription.Broker broker = cluster.brokers().stream()
                .filter(known -> known.id() == brokerId)
                .findFirst()
                .orElseThrow(() ->
                        new LograftException(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + brokerId));
        if (broker.isFenced()) {
            throw new LograftException(
                    ErrorCode.BROKER_FENCED, "broker " + brokerId + " is down; start it, then replace its voter");
        }
        if (quorum.voters().stream().allMatch(voter -> voter.silentMs() < 0)) {
            throw new LograftException(
                    ErrorCode.CONTROLLER_UNAVAILABLE, "the leader of the metadata quorum does not answer");
        }
        Optional<QuorumDescription.Voter> present = quorum.voters().stream()
                .filter(voter -> voter.brokerId() == brokerId)
                .findFirst();
        if (present.isPresent()) {
            return isWorking(present.get(), quorum) ? NOTHING : REMOVE_AND_ADD;
        }
        // A quorum that an interrupted replacement left has an even size, even if no configuration names the broker.
        int count = quorum.voters().size();
        if (count % 2 == 1 && count >= cluster.gaps().wantedVoterCount()) {
            throw new LograftException(
                    ErrorCode.UNKNOWN_VOTER,
                    "broker " + brokerId + " is not a voter, and no voter is missing; to add it: lograft metadata"
                            + " add-voter " + brokerId);
        }
        return ADD;
    }

    private static boolean isWorking(QuorumDescription.Voter voter, QuorumDescription quorum) {
        if (voter.isSilent()
                || voter.isStalled()
                || quorum.conflicts().differingVoters().contains(voter.brokerId())) {
            return false;
        }
        if (voter.matchIndex() < 0 && voter.brokerId() != quorum.leaderId()) {
            throw new LograftException(
                    ErrorCode.CONTROLLER_UNAVAILABLE,
                    "the controller does not know yet whether voter " + voter.brokerId() + " works; try again");
        }
        return true;
    }
}
