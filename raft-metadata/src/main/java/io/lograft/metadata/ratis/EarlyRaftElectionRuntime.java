package io.lograft.metadata.ratis;

import io.lograft.metadata.ratis.EarlyRaftElection.LogEnd;
import io.lograft.metadata.ratis.EarlyRaftElection.PreVote;
import io.lograft.metadata.ratis.EarlyRaftElection.Step;
import io.lograft.metadata.ratis.EarlyRaftElection.Suspicion;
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
 * Starts a Raft election before the election timeout when the controller's process has ended. {@link EarlyRaftElection}
 * decides, and this class does the I/O: it probes the leader's TCP port, requests pre-votes, and has the Raft library
 * (Ratis) start the election. Thread-safe; each suspected leader failure is investigated on its own thread.
 */
final class EarlyRaftElectionRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyRaftElectionRuntime.class);
    private static final Backoff BACKOFF = new Backoff(5, 200);
    private static final Executor THREADS =
            task -> Thread.ofPlatform().name("metadata-election").daemon(true).start(task);

    private final Supplier<RaftServerView> raft;
    private final EarlyRaftElection election;
    private final long responseTimeoutMs;
    private final Set<RaftPeerId> connecting = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    EarlyRaftElectionRuntime(Supplier<RaftServerView> raft, QuorumTimings timings) {
        this.raft = raft;
        this.election = new EarlyRaftElection(timings.electionMinMs());
        this.responseTimeoutMs = timings.electionMinMs() / 2;
    }

    synchronized void leaderHeard(long term) {
        election.leaderHeard(term);
    }

    synchronized void streamEnded(RaftPeerId leader, long term) {
        if (!isClosed) {
            election.streamEnded(term, nowMs())
                    .ifPresent(suspicion -> THREADS.execute(() -> investigate(suspicion, leader)));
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
        RaftServerView view = raft.get();
        RaftPeerId leader = view.leaderId();
        RaftElectionClient candidacy = new RaftElectionClient(view, leader, view.term());
        if (leader != null && isFollowing(candidacy)) {
            candidacy.otherFollowers().stream()
                    .filter(connecting::add)
                    .forEach(voter ->
                            Thread.ofVirtual().name("connect-" + voter).start(() -> connect(voter, candidacy)));
        }
    }

    private void connect(RaftPeerId voter, RaftElectionClient candidacy) {
        try {
            candidacy.probe(voter);
        } catch (IOException failed) {
            dropConnection(voter, candidacy, failed);
        } finally {
            connecting.remove(voter);
        }
    }

    private void investigate(Suspicion suspicion, RaftPeerId leader) {
        RaftElectionClient candidacy = new RaftElectionClient(raft.get(), leader, suspicion.term());
        try {
            if (awaitClosedPort(suspicion, candidacy)) {
                LOG.info("the process of the controller, broker {}, has ended", RaftGroupMapper.brokerOf(leader));
                runPreVoteRounds(suspicion, candidacy);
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
    private boolean awaitClosedPort(Suspicion suspicion, RaftElectionClient candidacy) throws InterruptedException {
        for (long backoffMs = BACKOFF.firstMs(); isCurrent(suspicion, candidacy); backoffMs = backOff(backoffMs)) {
            if (raft.get()
                    .voter(candidacy.leader())
                    .filter(RaftPortProbe::isClosed)
                    .isPresent()) {
                synchronized (this) {
                    election.portClosed(suspicion);
                }
                return true;
            }
        }
        return false;
    }

    /** Asks more than once, because the other voters may find the port closed a moment later. */
    private void runPreVoteRounds(Suspicion suspicion, RaftElectionClient candidacy)
            throws IOException, InterruptedException {
        for (long backoffMs = BACKOFF.firstMs(); isCurrent(suspicion, candidacy); backoffMs = backOff(backoffMs)) {
            Step step = requestPreVotes(suspicion, candidacy);
            if (step == Step.STAND && candidacy.startElection()) {
                LOG.info("standing for election, as a majority of the voters has lost the controller");
            }
            if (step != Step.ASK_AGAIN) {
                return;
            }
        }
    }

    private Step requestPreVotes(Suspicion suspicion, RaftElectionClient candidacy) {
        List<CompletableFuture<Optional<PreVote>>> requests = candidacy.otherFollowers().stream()
                .map(voter -> CompletableFuture.supplyAsync(() -> requestPreVote(voter, candidacy), THREADS)
                        .completeOnTimeout(Optional.empty(), responseTimeoutMs, TimeUnit.MILLISECONDS))
                .toList();
        List<PreVote> responses =
                requests.stream().flatMap(request -> request.join().stream()).toList();
        LogEnd own = logEnd(raft.get().server().getId().toByteString(), candidacy.lastEntry());
        int voterCount = raft.get().voters().voters().size();
        synchronized (this) {
            return election.evaluatePreVotes(suspicion, own, voterCount, responses, nowMs());
        }
    }

    private Optional<PreVote> requestPreVote(RaftPeerId voter, RaftElectionClient candidacy) {
        try {
            return Optional.of(preVote(candidacy.sendPreVote(voter)));
        } catch (IOException failed) {
            dropConnection(voter, candidacy, failed);
            return Optional.empty();
        }
    }

    /** After a failure gRPC may not try the port again for many seconds, even if the voter is back by then. */
    private void dropConnection(RaftPeerId voter, RaftElectionClient candidacy, IOException failure) {
        LOG.debug("voter {} did not answer the request for a pre-vote", voter, failure);
        if (isFollowing(candidacy)) {
            raft.get().reconnect(voter);
        }
    }

    private boolean isFollowing(RaftElectionClient candidacy) {
        return !isClosed && raft.get().isVotingFollowerOf(candidacy.leader(), candidacy.term());
    }

    /** Ratis is asked outside the lock, so that its threads never wait for it here. */
    private boolean isCurrent(Suspicion suspicion, RaftElectionClient candidacy) {
        if (!isFollowing(candidacy)) {
            return false;
        }
        synchronized (this) {
            return election.isOpen(suspicion, nowMs());
        }
    }

    /** Sleeps, and returns the next backoff. */
    private static long backOff(long backoffMs) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(backoffMs);
        return BACKOFF.afterMs(backoffMs);
    }

    private static PreVote preVote(RequestVoteReplyProto reply) {
        return new PreVote(
                logEnd(reply.getServerReply().getReplyId(), reply.getLastEntry()),
                reply.getTerm(),
                reply.getServerReply().getSuccess());
    }

    private static LogEnd logEnd(ByteString voter, TermIndexProto entry) {
        return new LogEnd(RaftGroupMapper.brokerOf(RaftPeerId.valueOf(voter)), entry.getTerm(), entry.getIndex());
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
