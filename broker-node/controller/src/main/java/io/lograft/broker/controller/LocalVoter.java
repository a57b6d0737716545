package io.lograft.broker.controller;

import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.TimeLimitedRunner;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumDirectory;
import io.lograft.metadata.ratis.RaftLeadershipListener;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.ResourceShortage;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this broker's Raft server for as long as the broker is a voter. A voter that finds a damaged file is restarted
 * within the process. A voter that learns of its removal stops its Raft server, and continues as a broker.
 *
 * <p>Thread-safe. The starter thread starts and stops the server.
 */
final class LocalVoter {
    private static final Logger LOG = LoggerFactory.getLogger(LocalVoter.class);
    private static final long REMOVAL_NEWS_MS = 10_000;
    private static final Duration SHORTAGE_PAUSE = Duration.ofSeconds(1);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);

    private final QuorumConfig config;
    private final EventLoop loop;
    private final BlockingTaskPool starter;
    private final ControllerRuntime runtime;
    private final VoterStatusAnnouncer announcer;
    private final LocalVoterStatus status;
    private final VoterVersionSurvey versions;
    private final Consumer<Throwable> fatal;
    private final BrokerId self;

    /** Null until the metadata directory is opened. */
    private volatile QuorumDirectory directory;
    /** Null while no Raft server runs here. */
    private volatile MetadataQuorum quorum;

    private volatile VoterSet announced = VoterSet.UNKNOWN;
    /** This directory was a voter's while this process ran. */
    private volatile boolean hasVoted;

    private volatile boolean isClosed;

    LocalVoter(
            QuorumConfig config,
            EventLoop loop,
            BlockingTaskPool starter,
            ControllerRuntime runtime,
            VoterStatusAnnouncer announcer,
            LocalVoterStatus status,
            VoterVersionSurvey versions,
            Consumer<Throwable> fatal) {
        this.config = config;
        this.loop = loop;
        this.starter = starter;
        this.runtime = runtime;
        this.announcer = announcer;
        this.status = status;
        this.versions = versions;
        this.fatal = fatal;
        this.self = config.self().broker();
    }

    /** Returns the metadata directory, once it is open. */
    Optional<QuorumDirectory> directory() {
        return Optional.ofNullable(directory);
    }

    /** Sets the metadata directory that the next {@link #run} uses. */
    void use(QuorumDirectory opened) {
        directory = opened;
    }

    /** Returns the quorum, while a Raft server runs here. */
    Optional<MetadataQuorum> quorum() {
        return Optional.ofNullable(quorum);
    }

    /** Returns the voters that the controller has announced last. */
    VoterSet announced() {
        return announced;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Starts the Raft server. On the starter thread. */
    void run(List<Voter> formation) throws IOException {
        LOG.info("the metadata quorum was formed of {}", formation);
        status.formed();
        MetadataQuorum started = MetadataQuorum.start(
                config, directory, formation, new MetadataQuorum.Listeners(runtime, new Leadership(), fatal));
        runtime.quorumStarted(new MetadataQuorumAdapter(started));
        hasVoted = started.isMember();
        quorum = started;
        status.started();
        loop.execute(() -> announcer.quorumStarted(started));
        // The session may have heard before this voter ran that it was removed while it was away.
        leaveIfRemoved(announced);
    }

    /** Forwards Ratis's leadership and membership events to the loop. */
    private final class Leadership implements RaftLeadershipListener {
        @Override
        public CompletableFuture<Boolean> isMajorityUpgraded(VoterSet voters) {
            return versions.isMajorityUpgraded(voters);
        }

        @Override
        public void becameController(long term) {
            runtime.becameController(term);
        }

        @Override
        public void lostController() {
            runtime.lostController();
        }

        @Override
        public void votersChanged(VoterSet voters) {
            loop.execute(() -> announcer.votersChanged(voters));
        }

        @Override
        public void restartNeeded() {
            try {
                starter.execute(LocalVoter.this::restartVoter);
            } catch (RejectedExecutionException closed) {
                LOG.debug("closed before the voter was restarted", closed);
            }
        }

        @Override
        public void serverStopped() {
            LOG.info("the Raft server has stopped; waiting for the controller to say whether this voter was removed");
            loop.execute(() -> loop.schedule(REMOVAL_NEWS_MS, LocalVoter.this::checkRemoval));
        }
    }

    /** Fails the process if the Raft server has stopped and no removal of this voter has been announced since. */
    private void checkRemoval() {
        MetadataQuorum running = quorum;
        if (running != null && !isClosed) {
            fatal.accept(new IllegalStateException("the Raft server of the metadata quorum stopped by itself"));
        }
    }

    /** Handles the controller's announcement of the voters, and of those that are stalled. Any thread. */
    void votersAnnounced(VoterSet voters, Set<BrokerId> stalled) {
        announced = voters;
        status.stalledAnnounced(stalled);
        loop.execute(() -> announcer.stalledAnnounced(stalled));
        leaveIfRemoved(voters);
    }

    private void leaveIfRemoved(VoterSet voters) {
        MetadataQuorum running = quorum;
        if (running == null || isClosed) {
            return;
        }
        if (voters.has(running.self())) {
            hasVoted = true;
        }
        if (isRemoved(running, voters)) {
            try {
                starter.execute(() -> leave(running));
            } catch (RejectedExecutionException closed) {
                LOG.debug("closed while this voter was removed", closed);
            }
        }
    }

    /**
     * A voter that is added right after its removal must leave first, or it would leave once it is a voter again. On
     * the starter thread.
     */
    void completeRemoval() {
        MetadataQuorum running = quorum;
        VoterSet announcedVoters = announced;
        if (running != null && announcedVoters.has(running.self())) {
            throw GrpcErrors.exception(ErrorCode.BUSY, "it has not learnt of its removal yet");
        }
        if (running != null && isRemoved(running, announcedVoters)) {
            leave(running);
        }
    }

    private boolean isRemoved(MetadataQuorum running, VoterSet announcedVoters) {
        return VoterChangeValidator.isRemoved(
                running.self(), hasVoted || running.isMember(), running.voters(), announcedVoters);
    }

    private void leave(MetadataQuorum running) {
        if (quorum != running) {
            return;
        }
        try {
            directory.markRemoved();
            status.removed();
            stop(running);
            LOG.info("broker {} was removed from the voters; it continues without a vote", self);
        } catch (IOException failed) {
            LOG.error("the metadata quorum could not be left: {}", failed.getMessage());
            fatal.accept(failed);
        }
    }

    private void stop(MetadataQuorum running) throws IOException {
        quorum = null;
        loop.execute(announcer::quorumStopped);
        running.close();
        runtime.quorumStopped();
    }

    private void restartVoter() {
        MetadataQuorum running = quorum;
        if (running == null || isClosed) {
            return;
        }
        try {
            stop(running);
            while (!isClosed && !tryRun(running.formation())) {
                LockSupport.parkNanos(SHORTAGE_PAUSE.toNanos());
            }
        } catch (IOException failed) {
            LOG.error("the voter cannot start again: {}", failed.getMessage());
            fatal.accept(failed);
        }
    }

    /** Starts the voter, or returns false if the operating system lacks a resource for that now. */
    private boolean tryRun(List<Voter> formation) throws IOException {
        try {
            directory.checkSpareDescriptors();
            run(formation);
            return true;
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            if (ResourceShortage.behind(failed).isEmpty()) {
                throw failed;
            }
            status.cannotStartYet(failed.getMessage());
            return false;
        }
    }

    /** Transfers the controller role to another voter, if there is one, before a clean shutdown. */
    CompletableFuture<Void> transferLeadership(long timeoutMs) {
        MetadataQuorum running = quorum;
        if (running == null || !running.isController()) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.info("broker {} hands over as the controller", self);
        return running.transferLeadership(timeoutMs).thenAccept(isDone -> {
            if (!isDone) {
                LOG.warn("no other voter took over from the controller, broker {}", self);
            }
        });
    }

    /** Stops the starter thread, and then the Raft server. */
    void close() {
        isClosed = true;
        starter.close();
        MetadataQuorum running = quorum;
        if (running != null) {
            // Ratis' own close has no limit, and the process is to end.
            TimeLimitedRunner.within(CLOSE_MAX, running::close)
                    .ifPresent(why -> LOG.warn("close of the metadata quorum: {}", why));
        }
    }
}
