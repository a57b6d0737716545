package io.lograft.broker.controller;

import io.grpc.ManagedChannel;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.DescribeVoterResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks the other voters for their builds, before a leader that cannot have sessions yet raises old metadata. Thread-safe. */
record VoterVersionSurvey(BrokerId self, GrpcTransport transport) {

    CompletableFuture<Boolean> isMajorityUpgraded(VoterSet voters) {
        List<Voter> all = voters.voters();
        return CompletableFuture.supplyAsync(
                () -> all.stream()
                                .filter(voter -> voter.address().broker().equals(self) || isUpgraded(voter))
                                .count()
                        > all.size() / 2,
                task -> Thread.ofVirtual().name("voter-versions").start(task));
    }

    private boolean isUpgraded(Voter voter) {
        ManagedChannel channel =
                transport.channel(voter.address().host(), voter.address().grpcPort());
        try {
            return QuorumFormationPoller.describeVoter(channel)
                    .filter(answer -> canVoteUpgraded(voter, answer))
                    .isPresent();
        } finally {
            channel.shutdownNow();
        }
    }

    /** A broker whose metadata directory was replaced answers at the voter's address, but cannot vote. */
    static boolean canVoteUpgraded(Voter voter, DescribeVoterResponse answer) {
        return answer.getMetadataVersion() >= MetadataVersion.OLDEST_SERVED
                && !answer.getSelf().isEmpty()
                && Voter.parse(answer.getSelf()).isSameMember(voter);
    }
}
