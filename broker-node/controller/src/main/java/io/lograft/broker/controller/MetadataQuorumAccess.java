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
 * The interface through which the controller's services use this broker's member of the Raft metadata quorum: they read
 * metadata, submit commands and change the voters. See {@link MetadataQuorum}.
 */
public interface MetadataQuorumAccess {
    boolean isController();

    Optional<BrokerId> leader();

    ClusterImage image();

    CompletableFuture<MetadataCommandReply> submit(MetadataCommand command);

    CompletableFuture<Long> barrier();

    List<Voter> formation();

    VoterSet voters();

    QuorumStatus status();

    ImageDigest.Comparison compare(ImageDigest other);

    CompletableFuture<MetadataCommandReply> setVoters(VoterSet present, List<Voter> wanted, long timeoutMs);

    CompletableFuture<MetadataCommandReply> transferTo(Voter voter, long timeoutMs);

    default CompletableFuture<Boolean> transferLeadership(long timeoutMs) {
        return transferLeadership(timeoutMs, Set.of());
    }

    /** Hands over to another voter, and to one of {@code avoided} only if no other takes over. */
    CompletableFuture<Boolean> transferLeadership(long timeoutMs, Set<BrokerId> avoided);
}
