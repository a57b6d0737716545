package io.lograft.broker.controller;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.ImageDigest;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Adapts the Ratis-based {@code MetadataQuorum} to the {@link MetadataQuorumAccess} interface that the controller's
 * services use.
 */
record MetadataQuorumAdapter(MetadataQuorum quorum) implements MetadataQuorumAccess {
    @Override
    public boolean isController() {
        return quorum.isController();
    }

    @Override
    public Optional<BrokerId> leader() {
        return quorum.leader();
    }

    @Override
    public ClusterImage image() {
        return quorum.image();
    }

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        return quorum.submit(command);
    }

    @Override
    public CompletableFuture<Long> barrier() {
        return quorum.barrier();
    }

    @Override
    public List<Voter> formation() {
        return quorum.formation();
    }

    @Override
    public VoterSet voters() {
        return quorum.voters();
    }

    @Override
    public QuorumStatus status() {
        return quorum.status();
    }

    @Override
    public CompletableFuture<MetadataCommandReply> setVoters(VoterSet present, List<Voter> wanted, long timeoutMs) {
        return quorum.setVoters(present, wanted, timeoutMs);
    }

    @Override
    public CompletableFuture<MetadataCommandReply> transferTo(Voter voter, long timeoutMs) {
        return quorum.transferTo(voter, timeoutMs);
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(long timeoutMs, Set<BrokerId> avoided) {
        return quorum.transferLeadership(timeoutMs, avoided);
    }

    @Override
    public ImageDigest.Comparison compare(ImageDigest other) {
        return quorum.compare(other);
    }
}
