package io.lograft.metadata.ratis;

import io.lograft.metadata.ratis.VoterRestartGate.LastEntry;
import io.lograft.metadata.ratis.VoterRestartGate.Progress;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link VoterRestartGate} of this voter: asks the other voters for their progress, and tells the interceptors
 * which Raft requests may pass. The question is a pre-vote that names an empty log, which every version answers and no
 * voter grants. Thread-safe; it asks on virtual threads, until the gate is open.
 */
final class VoterRestartGateRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterRestartGateRuntime.class);
    private static final long UPDATE_PERIOD_MS = 20;
    private static final long ASK_PERIOD_MS = 200;

    private final Supplier<RaftServerView> raft;
    private final VoterRestartGate.Doubt doubt;
    private final VoterRestartGate gate;
    private final Map<String, Long> nextQuestionMs = new ConcurrentHashMap<>();
    private volatile String waitReason = "";
    private volatile boolean isClosed;

    VoterRestartGateRuntime(Supplier<RaftServerView> raft, VoterRestartGate.Doubt doubt, QuorumTimings timings) {
        this.raft = raft;
        this.doubt = doubt;
        this.gate = new VoterRestartGate(doubt, timings, nowMs());
    }

    /** Begins to ask, once the Raft server runs. Runs {@code opened} when the voter takes part fully. */
    void start(Runnable opened) {
        Thread.ofVirtual().name("metadata-restart").start(() -> {
            try {
                while (!isClosed && !update()) {
                    TimeUnit.MILLISECONDS.sleep(UPDATE_PERIOD_MS);
                }
                if (!isClosed) {
                    opened.run();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (UncheckedIOException | IllegalStateException stopped) {
                LOG.debug("the Raft server has stopped before this voter had caught up", stopped);
            }
        });
    }

    /** Returns true if the gate is open. Ratis is asked outside the lock, so that its threads never wait for it here. */
    private boolean update() {
        RaftServerView view = raft.get();
        RaftTermConfirmation.Quorum quorum = view.quorum();
        Set<String> voters = new HashSet<>(quorum.voters());
        voters.addAll(quorum.previousVoters());
        LastEntry own = lastEntryOf(view.lastEntry().toProto());
        synchronized (this) {
            gate.update(quorum.self(), voters, own, nowMs());
            waitReason = describeWait(quorum.self(), voters);
            if (gate.isOpen()) {
                return true;
            }
        }
        for (String voter : voters) {
            if (!voter.equals(quorum.self()) && nowMs() >= nextQuestionMs.getOrDefault(voter, Long.MIN_VALUE)) {
                nextQuestionMs.put(voter, Long.MAX_VALUE);
                Thread.ofVirtual().name("ask-" + voter).start(() -> ask(view, voter));
            }
        }
        return false;
    }

    private void ask(RaftServerView view, String voter) {
        RaftPeerId peer = RaftPeerId.valueOf(voter);
        try {
            RequestVoteReplyProto reply =
                    new RaftElectionClient(view, view.server().getId(), view.term()).probe(peer);
            synchronized (this) {
                gate.answered(voter, progressOf(reply), nowMs());
            }
        } catch (IOException | UncheckedIOException | IllegalStateException failed) {
            LOG.debug("voter {} did not report its progress", voter, failed);
            if (RaftRestartInterceptor.hasCaused(failed)) {
                synchronized (this) {
                    gate.declined(voter);
                }
            } else if (!isClosed && !isOpen()) {
                // After a failure gRPC may not try the port again for many seconds.
                view.reconnect(peer);
            }
        } finally {
            nextQuestionMs.put(voter, nowMs() + ASK_PERIOD_MS);
        }
    }

    /** Returns true if another voter's request may reach Ratis. */
    synchronized boolean admitsIncoming(Object request) {
        return switch (request) {
            case AppendEntriesRequestProto append ->
                gate.admitsLeader(append.getLeaderTerm(), append.getLeaderCommit(), nowMs());
            case InstallSnapshotRequestProto snapshot ->
                gate.admitsLeader(
                        snapshot.getLeaderTerm(),
                        snapshot.getSnapshotChunk().getTermIndex().getIndex(),
                        nowMs());
            case RequestVoteRequestProto vote
            when vote.getPreVote() -> gate.answer(Progress.NONE).isPresent();
            case RequestVoteRequestProto vote ->
                gate.mayVoteIn(vote.getCandidateTerm())
                        && gate.admitsCandidate(lastEntryOf(vote.getCandidateLastEntry()));
            case StartLeaderElectionRequestProto transfer -> gate.isOpen();
            default -> true;
        };
    }

    /** Returns true if this voter may send its request for a vote. */
    synchronized boolean admitsOutgoing(RequestVoteRequestProto vote) {
        return vote.getPreVote()
                ? gate.isOpen() || vote.getCandidateLastEntry().getTerm() == 0
                : gate.isOpen() && gate.mayVoteIn(vote.getCandidateTerm());
    }

    /** Returns Ratis' reply to a pre-vote as it would be if this voter's log reached its floor. */
    synchronized RequestVoteReplyProto amend(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        if (gate.isOpen() || !request.getPreVote()) {
            return reply;
        }
        Progress answer = gate.answer(progressOf(reply)).orElseThrow();
        boolean isGranted = reply.getServerReply().getSuccess()
                && gate.admitsCandidate(lastEntryOf(request.getCandidateLastEntry()));
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(isGranted))
                .setTerm(answer.term())
                .setLastEntry(TermIndexProto.newBuilder()
                        .setTerm(answer.lastEntry().term())
                        .setIndex(answer.lastEntry().index()))
                .build();
    }

    synchronized boolean isOpen() {
        return gate.isOpen();
    }

    /** Returns why this voter takes no part in elections yet; empty if it does, or only has to catch up. */
    String waitReason() {
        return waitReason;
    }

    private String describeWait(String self, Set<String> all) {
        if (gate.haveAllLostEntries(self, all)) {
            return "every voter has lost entries of its metadata log. To continue with the copy in the log directories,"
                    + " see \"lograft metadata recover\"";
        }
        List<BrokerId> voters = gate.awaited(self, all).stream()
                .map(voter -> RaftGroupMapper.brokerOf(RaftPeerId.valueOf(voter)))
                .toList();
        if (voters.isEmpty()) {
            return "";
        }
        return doubt == VoterRestartGate.Doubt.LOSS
                ? "this voter has lost entries of its metadata log, and waits for voters " + voters
                        + " to refill it. If they are gone for good, see \"lograft metadata recover\""
                : "this voter has restarted, and waits up to metadata.election.wait.ms for voters " + voters
                        + " to confirm its metadata log";
    }

    private static Progress progressOf(RequestVoteReplyProto reply) {
        return new Progress(reply.getTerm(), lastEntryOf(reply.getLastEntry()));
    }

    private static LastEntry lastEntryOf(TermIndexProto entry) {
        return new LastEntry(entry.getTerm(), entry.getIndex());
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
