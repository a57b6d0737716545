package io.lograft.metadata.ratis;

import io.lograft.metadata.ratis.EarlyElection.LogEnd;
import io.lograft.metadata.ratis.EarlyElection.PreVote;
import io.lograft.metadata.ratis.EarlyElection.Step;
import io.lograft.metadata.ratis.EarlyElection.Suspicion;
import io.lograft.model.Backoff;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a Raft election early when the controller's process has ended. It is the shell of {@link EarlyElection}: it
 * probes the suspected leader's port, requests pre-votes, and has Ratis start the election. Thread-safe; each suspicion
 * is investigated on its own thread.
 */
final class EarlyElectionRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyElectionRuntime.class);
    private static final Backoff PAUSES = new Backoff(5, 200);
    private static final Executor THREADS =
            task -> Thread.ofPlatform().name("metadata-election").daemon(true).start(task);

    private final Supplier<RaftView> raft;
    private final EarlyElection election;
    private final long answerWaitMs;
    private final Set<RaftPeerId> connecting = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    EarlyElectionRuntime(Supplier<RaftView> raft, QuorumTimings timings) {
        this.raft = raft;
        this.election = new EarlyElection(timings.electionMinMs());
        this.answerWaitMs = timings.electionMinMs() / 2;
    }

    synchronized void leaderHeard(long term) {
        election.leaderHeard(term);
    }

    synchronized void streamEnded(RaftPeerId leader, long term) {
        if (!isClosed) {
            election.streamEnded(term, nowMs()).ifPresent(doubt -> THREADS.execute(() -> lookInto(doubt, leader)));
        }
    }

    /** Returns Ratis' reply to a request for a vote, but with a pre-vote granted if the leader is known to be gone. */
    synchronized RequestVoteReplyProto amend(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        if (!request.getPreVote() || reply.getServerReply().getSuccess()) {
            return reply;
        }
        LogEnd candidate = logEnd(request.getServerRequest().getRequestorId(), request.getCandidateLastEntry());
        if (!election.grants(candidate, preVote(reply).log(), reply.getTerm(), nowMs())) {
            return reply;
        }
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(true))
                .build();
    }

    /**
     * Keeps a follower's connections to the other followers open, which Raft itself does not use while there is a leader.
     * An election then waits for no handshake. Does not block.
     */
    void connectFollowers() {
        RaftView view = raft.get();
        RaftPeerId leader = view.leaderId();
        RaftCandidacy candidacy = new RaftCandidacy(view, leader, view.term());
        if (leader != null && isFollowing(candidacy)) {
            candidacy.otherFollowers().stream()
                    .filter(connecting::add)
                    .forEach(voter ->
                            Thread.ofVirtual().name("connect-" + voter).start(() -> connect(voter, candidacy)));
        }
    }

    private void connect(RaftPeerId voter, RaftCandidacy candidacy) {
        try {
            candidacy.connect(voter);
        } catch (IOException failed) {
            dropConnection(voter, candidacy, failed);
        } finally {
            connecting.remove(voter);
        }
    }

    private void lookInto(Suspicion doubt, RaftPeerId leader) {
        RaftCandidacy candidacy = new RaftCandidacy(raft.get(), leader, doubt.term());
        try {
            if (awaitClosedPort(doubt, candidacy)) {
                LOG.info("the process of the controller, broker {}, has ended", QuorumGroup.brokerOf(leader));
                canvass(doubt, candidacy);
            }
        } catch (IOException | RuntimeException failed) {
            if (!isClosed) {
                LOG.warn("cannot start an election early; waiting for the election timeout", failed);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Probes more than once, because a process that ends may close its connections before its port. */
    private boolean awaitClosedPort(Suspicion doubt, RaftCandidacy candidacy) throws InterruptedException {
        for (long pauseMs = PAUSES.firstMs(); isCurrent(doubt, candidacy); pauseMs = pause(pauseMs)) {
            if (raft.get().voter(candidacy.leader()).filter(VoterPort::isClosed).isPresent()) {
                synchronized (this) {
                    election.portClosed(doubt);
                }
                return true;
            }
        }
        return false;
    }

    /** Asks more than once, because the other voters may find the port closed a moment later. */
    private void canvass(Suspicion doubt, RaftCandidacy candidacy) throws IOException, InterruptedException {
        for (long pauseMs = PAUSES.firstMs(); isCurrent(doubt, candidacy); pauseMs = pause(pauseMs)) {
            Step step = askAll(doubt, candidacy);
            if (step == Step.STAND && candidacy.stand()) {
                LOG.info("standing for election, as a majority of the voters has lost the controller");
            }
            if (step != Step.ASK_AGAIN) {
                return;
            }
        }
    }

    private Step askAll(Suspicion doubt, RaftCandidacy candidacy) {
        List<CompletableFuture<Optional<PreVote>>> requests = candidacy.otherFollowers().stream()
                .map(voter -> CompletableFuture.supplyAsync(() -> ask(voter, candidacy), THREADS)
                        .completeOnTimeout(Optional.empty(), answerWaitMs, TimeUnit.MILLISECONDS))
                .toList();
        List<PreVote> answers =
                requests.stream().flatMap(request -> request.join().stream()).toList();
        LogEnd own = logEnd(raft.get().server().getId().toByteString(), candidacy.lastEntry());
        int voterCount = raft.get().voters().voters().size();
        synchronized (this) {
            return election.judge(doubt, own, voterCount, answers, nowMs());
        }
    }

    private Optional<PreVote> ask(RaftPeerId voter, RaftCandidacy candidacy) {
        try {
            return Optional.of(preVote(candidacy.askForPreVote(voter)));
        } catch (IOException failed) {
            dropConnection(voter, candidacy, failed);
            return Optional.empty();
        }
    }

    /** After a failure gRPC may not try the port again for many seconds, even if the voter is back by then. */
    private void dropConnection(RaftPeerId voter, RaftCandidacy candidacy, IOException failure) {
        LOG.debug("voter {} did not answer the request for a pre-vote", voter, failure);
        if (isFollowing(candidacy)) {
            raft.get().reconnect(voter);
        }
    }

    private boolean isFollowing(RaftCandidacy candidacy) {
        return !isClosed && raft.get().isVotingFollowerOf(candidacy.leader(), candidacy.term());
    }

    /** Ratis is asked outside the lock, so that its threads never wait for it here. */
    private boolean isCurrent(Suspicion doubt, RaftCandidacy candidacy) {
        if (!isFollowing(candidacy)) {
            return false;
        }
        synchronized (this) {
            return election.isOpen(doubt, nowMs());
        }
    }

    /** Sleeps, and returns the next backoff. */
    private static long pause(long pauseMs) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(pauseMs);
        return PAUSES.afterMs(pauseMs);
    }

    private static PreVote preVote(RequestVoteReplyProto reply) {
        return new PreVote(
                logEnd(reply.getServerReply().getReplyId(), reply.getLastEntry()),
                reply.getTerm(),
                reply.getServerReply().getSuccess());
    }

    private static LogEnd logEnd(ByteString voter, TermIndexProto entry) {
        return new LogEnd(QuorumGroup.brokerOf(RaftPeerId.valueOf(voter)), entry.getTerm(), entry.getIndex());
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** To be called before the Raft server closes, which ends the leader's streams too. */
    @Override
    public void close() {
        isClosed = true;
    }
}
