package io.lograft.broker.sim;

import io.lograft.broker.controller.MetadataQuorumAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.ImageDigest;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** The {@link SimQuorum} as one process sees it, which may be out of date. The set of voters never changes. */
final class SimVoter implements MetadataQuorumAccess {
    private final SimQuorum quorum;
    private final SimProcess process;
    private ClusterImage image;
    /** The term in which the process takes itself for the controller; 0 for none. */
    private int term;

    SimVoter(SimQuorum quorum, SimProcess process) {
        this.quorum = quorum;
        this.process = process;
        this.image = quorum.image();
    }

    void elected(int newTerm) {
        deposed(term);
        term = newTerm;
        image = quorum.image();
        process.controller().changes().onImage(image);
        process.controller().elected(term);
    }

    void deposed(int endedTerm) {
        if (isController() && term == endedTerm) {
            term = 0;
            process.controller().deposed();
        }
    }

    void committed(List<MetadataRecord> records, ClusterImage now) {
        process.controller().changes().onCommitted(now.index(), image.index(), records, now);
        image = now;
    }

    @Override
    public boolean isController() {
        return term > 0;
    }

    @Override
    public Optional<BrokerId> leader() {
        return quorum.controller().map(SimProcess::brokerId);
    }

    @Override
    public ClusterImage image() {
        return image;
    }

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        return quorum.submit(term, command);
    }

    @Override
    public CompletableFuture<Long> barrier() {
        return submit(new MetadataCommand.NoOp())
                .thenCompose(reply -> reply.isOk()
                        ? CompletableFuture.completedFuture(image.index())
                        : CompletableFuture.failedFuture(new TimeoutException(reply.message())));
    }

    @Override
    public List<Voter> formation() {
        return List.of();
    }

    @Override
    public VoterSet voters() {
        return VoterSet.UNKNOWN;
    }

    @Override
    public QuorumStatus status() {
        return new QuorumStatus(leader(), term, image.index(), image.index(), -1, List.of());
    }

    @Override
    public CompletableFuture<MetadataCommandReply> setVoters(VoterSet present, List<Voter> wanted, long timeoutMs) {
        throw new UnsupportedOperationException("voters are fixed");
    }

    @Override
    public CompletableFuture<MetadataCommandReply> transferTo(Voter voter, long timeoutMs) {
        throw new UnsupportedOperationException("only faults change the controller");
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(long timeoutMs, Set<BrokerId> avoided) {
        return CompletableFuture.completedFuture(quorum.handOver(term, avoided));
    }

    @Override
    public ImageDigest.Comparison compare(ImageDigest other) {
        return ImageDigest.Comparison.UNKNOWN;
    }
}
