package io.lograft.metadata.ratis;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors this broker's Raft role in the metadata quorum, and reports changes to the {@link RaftLeadershipListener}.
 * Notifications from the Raft library (Ratis) arrive on several threads in any order. So a notification only triggers a
 * check of the server's current state, as a timer also does.
 *
 * <p>The monitor also appends a periodic no-op entry, triggers metadata checkpoints, prepares the metadata of a new or
 * an old cluster, reconnects to unresponsive voters, and gives up leadership if the local disk hangs.
 *
 * <p>Owned by: its own thread. Any thread may call {@link #checkSoon} and {@link #isController}.
 */
final class RaftLeadershipMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLeadershipMonitor.class);
    private static final long CHECK_PERIOD_MS = 500;
    private static final long CONNECT_PERIOD_MS = 2_000;
    private static final long NO_TERM = -1;
    private static final long TRANSFER_TIMEOUT_MS = 3_000;

    private final MetadataQuorum quorum;
    private final RaftLeadershipListener listener;
    private final QuorumTimings timings;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("metadata-leadership").daemon(true).factory());

    /** The term last reported to the listener, or {@link #NO_TERM}. */
    private volatile long term = NO_TERM;

    private volatile boolean isStarted;
    private final VoterReconnectPolicy connections = new VoterReconnectPolicy();
    private final RaftLeaderStallDetector stallDetector = new RaftLeaderStallDetector();
    private long leaderSeenMs;
    private long unstuckSeenMs;
    private boolean isPreparing;
    private VoterSet publishedVoters = VoterSet.UNKNOWN;

    RaftLeadershipMonitor(MetadataQuorum quorum, RaftLeadershipListener listener, QuorumTimings timings) {
        this.quorum = quorum;
        this.listener = listener;
        this.timings = timings;
    }

    /** Starts the periodic tasks, including {@code connectFollowers}, which must not block. */
    void start(Runnable connectFollowers) {
        isStarted = true;
        leaderSeenMs = nowMs();
        unstuckSeenMs = leaderSeenMs;
        repeat(CHECK_PERIOD_MS, this::check);
        repeat(CHECK_PERIOD_MS, this::reconnect);
        repeat(CHECK_PERIOD_MS, this::stepDownIfStuck);
        repeat(CHECK_PERIOD_MS, this::transferIfStuck);
        repeat(CONNECT_PERIOD_MS, connectFollowers);
        repeat(timings.noOpPeriodMs(), this::writeNoOp);
        repeat(timings.snapshotPeriodMs(), this::createCheckpoint);
        checkSoon();
    }

    private void repeat(long periodMs, Runnable task) {
        thread.scheduleWithFixedDelay(() -> guarded(task), periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    /** A server that is closing throws; the next check sees its new state. */
    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.warn("cannot monitor the Raft server", e);
        }
    }

    boolean isController() {
        return term != NO_TERM;
    }

    /** Schedules a check, because leadership may have changed. */
    void checkSoon() {
        if (!isStarted) {
            return;
        }
        try {
            thread.execute(() -> guarded(this::check));
        } catch (RejectedExecutionException closed) {
            LOG.debug("closed before a change of leadership was handled", closed);
        }
    }

    private void check() {
        RaftServerView raft = quorum.raft();
        long termNow = raft.isLeaderReady() ? raft.term() : NO_TERM;
        if (term != NO_TERM && term != termNow) {
            LOG.info("not the controller of term {} any more", term);
            term = NO_TERM;
            publishedVoters = VoterSet.UNKNOWN;
            listener.lostController();
        }
        if (term != NO_TERM) {
            publishVoters();
        }
        if (termNow != NO_TERM && term == NO_TERM) {
            becomeController(termNow);
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private void reconnect() {
        RaftServerView raft = quorum.raft();
        long nowMs = nowMs();
        if (raft.leaderId() != null) {
            leaderSeenMs = nowMs;
        }
        for (RaftPeerId silent : connections.observe(raft.silencesOfOthersMs(nowMs - leaderSeenMs), nowMs)) {
            Thread.ofVirtual().name("reconnect-" + silent).start(() -> guarded(() -> probePort(raft, silent)));
        }
    }

    /**
     * Probes a silent voter, and reconnects if needed. It runs on its own thread, because probing and closing a dead
     * connection take seconds.
     */
    private void probePort(RaftServerView raft, RaftPeerId silent) {
        boolean isReached = raft.voter(silent).map(RaftPortProbe::isReachable).orElse(false);
        try {
            boolean isLost = thread.submit(() -> connections.recordAttempt(silent, isReached, nowMs()))
                    .get();
            if (isLost) {
                LOG.info("reconnecting to voter {}", RaftGroupMapper.brokerOf(silent));
                raft.reconnect(silent);
            }
        } catch (RejectedExecutionException | CancellationException closed) {
            LOG.debug("closed while voter {} was looked for", silent, closed);
        } catch (ExecutionException e) {
            throw new IllegalStateException(FutureErrors.unwrap(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void becomeController(long termNow) {
        if (quorum.isAheadOfItsLog()) {
            LOG.error("handing over: this voter has applied entries that the log of the quorum does not have");
            var unused = quorum.transferLeadership(TRANSFER_TIMEOUT_MS);
            return;
        }
        Optional<MetadataCommand> preparation = quorum.preparation();
        if (preparation.isPresent()) {
            prepare(preparation.get());
            return;
        }
        LOG.info("controller of term {}, with {}", termNow, quorum.image());
        publishVoters();
        term = termNow;
        listener.becameController(termNow);
    }

    private void publishVoters() {
        // A new index is published even if the voters are unchanged, because a removed voter compares it with its own.
        quorum.raft()
                .committedVoters()
                .filter(voters -> !voters.equals(publishedVoters))
                .ifPresent(voters -> {
                    publishedVoters = voters;
                    listener.votersChanged(voters);
                });
    }

    private void prepare(MetadataCommand command) {
        if (isPreparing) {
            return;
        }
        isPreparing = true;
        CompletableFuture<Boolean> isSafe = quorum.image().brokers().isEmpty()
                ? CompletableFuture.completedFuture(true)
                : listener.isMajorityUpgraded(quorum.voters());
        isSafe.thenCompose(safe -> safe ? submit(command) : yieldToOlderBuild()).whenComplete((reply, failure) -> {
            try {
                thread.execute(() -> guarded(() -> prepared(reply, failure)));
            } catch (RejectedExecutionException closed) {
                LOG.debug("closed while the metadata was prepared", closed);
            }
        });
    }

    private CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        LOG.info("preparing the metadata: {}", command);
        return quorum.submit(command);
    }

    /** The older voters then go on with their cluster, and this broker refuses to join it. */
    private CompletableFuture<MetadataCommandReply> yieldToOlderBuild() {
        return quorum.transferLeadership(TRANSFER_TIMEOUT_MS)
                .thenApply(done -> MetadataCommandReply.refused(
                        ErrorCode.UNSUPPORTED_VERSION, "no majority of the voters runs this version of Lograft"));
    }

    private void prepared(MetadataCommandReply reply, Throwable failure) {
        isPreparing = false;
        if (failure == null && reply.isOk()) {
            check();
        } else {
            LOG.warn("cannot prepare the metadata yet: {}", failure == null ? reply : failure);
        }
    }

    /**
     * A leader whose disk hangs before its first commit never becomes the controller, so {@link #transferIfStuck} does
     * not find it out. One that only waits for a follower to catch up, or applies a long log, stays: an election would
     * not speed that up.
     */
    private void stepDownIfStuck() {
        RaftServerView raft = quorum.raft();
        long nowMs = nowMs();
        long stuckMs = nowMs - unstuckSeenMs;
        if (isController() || !raft.isLeader() || !raft.isWriting()) {
            unstuckSeenMs = nowMs;
        } else if (stuckMs >= timings.submitTimeoutMs()
                && !quorum.status().successors().isEmpty()) {
            LOG.warn("stepping down: the first entries of term {} are not on disk after {} ms", raft.term(), stuckMs);
            unstuckSeenMs = nowMs;
            quorum.stepDown(TRANSFER_TIMEOUT_MS).thenAccept(reply -> {
                if (!reply.isOk()) {
                    LOG.warn("{}", reply.message());
                }
            });
        }
    }

    private void transferIfStuck() {
        if (isController() && stallDetector.observe(quorum.status(), nowMs())) {
            quorum.transferLeadership(TRANSFER_TIMEOUT_MS);
            LOG.warn(
                    "handing over as the controller: a command has waited {} ms for this voter's disk",
                    RaftLeaderStallDetector.STALL_TIMEOUT_MS);
        }
    }

    private void writeNoOp() {
        if (isController()) {
            quorum.submit(new MetadataCommand.NoOp()).whenComplete((reply, failure) -> {
                if (failure != null || !reply.isOk()) {
                    LOG.warn("the periodic empty command was not committed: {}", failure == null ? reply : failure);
                    // Whatever keeps this leader from committing may not affect the next one.
                    quorum.transferLeadership(TRANSFER_TIMEOUT_MS);
                }
            });
        }
    }

    private void createCheckpoint() {
        quorum.checkpoint().whenComplete((index, failure) -> {
            if (failure != null) {
                LOG.warn("no checkpoint of the metadata was created", failure);
            }
        });
    }

    @Override
    public void close() {
        thread.execute(() -> {
            if (term != NO_TERM) {
                term = NO_TERM;
                listener.lostController();
            }
        });
        thread.shutdown();
        try {
            if (!thread.awaitTermination(2, TimeUnit.SECONDS)) {
                LOG.warn("the leadership thread does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
