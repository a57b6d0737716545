package io.lograft.broker.controller;

import io.grpc.StatusRuntimeException;
import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumDirectory;
import io.lograft.metadata.ratis.Voter;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares a running broker to vote, when the controller is about to add it to the voters. Thread-safe. */
final class VoterPreparer {
    private static final Logger LOG = LoggerFactory.getLogger(VoterPreparer.class);

    private final QuorumConfig config;
    private final BlockingTaskPool starter;
    private final LocalVoter voter;
    private final BrokerId self;

    VoterPreparer(QuorumConfig config, BlockingTaskPool starter, LocalVoter voter) {
        this.config = config;
        this.starter = starter;
        this.voter = voter;
        this.self = config.self().broker();
    }

    /** Starts a Raft server that a controller can add, under a fresh identity where the former one is used up. */
    CompletableFuture<Voter> prepare(List<Voter> formation) {
        CompletableFuture<Voter> ready = new CompletableFuture<>();
        try {
            starter.execute(() -> {
                try {
                    ready.complete(prepareHere(formation));
                } catch (IOException failed) {
                    LOG.error("broker {} cannot get ready to vote: {}", self, failed.getMessage());
                    ready.completeExceptionally(
                            GrpcErrors.exception(ErrorCode.STORAGE_ERROR, String.valueOf(failed.getMessage())));
                } catch (StatusRuntimeException refused) {
                    ready.completeExceptionally(refused);
                }
            });
        } catch (RejectedExecutionException closed) {
            ready.completeExceptionally(GrpcErrors.exception(ErrorCode.UNAVAILABLE, "broker " + self + " is stopping"));
        }
        return ready;
    }

    private Voter prepareHere(List<Voter> formation) throws IOException {
        voter.completeRemoval();
        MetadataQuorum running = voter.quorum().orElse(null);
        if (running == null) {
            QuorumDirectory directory = usableDirectory(formation);
            voter.use(directory);
            directory.storeMemberAddresses(voter.announced().voters());
            LOG.info("broker {} is preparing to vote, with directory {}", self, directory.directoryId());
            voter.run(formation);
            running = voter.quorum().orElseThrow();
        }
        if (!running.formation().equals(formation)) {
            throw GrpcErrors.exception(
                    ErrorCode.CLUSTER_ID_MISMATCH,
                    "broker " + self + " belongs to the quorum formed of " + running.formation() + ", not of "
                            + formation);
        }
        return running.self();
    }

    /** Returns the metadata directory, under a fresh identity if the former one cannot vote in this quorum. */
    private QuorumDirectory usableDirectory(List<Voter> formation) throws IOException {
        Optional<QuorumDirectory> known = voter.directory();
        QuorumDirectory opened = known.isPresent() ? known.get() : QuorumDirectory.open(config.dir(), self);
        boolean isUsedUp = opened.loss().isPresent()
                || opened.isRemoved()
                || !opened.formation().orElse(formation).equals(formation);
        return isUsedUp ? opened.renew() : opened;
    }
}
