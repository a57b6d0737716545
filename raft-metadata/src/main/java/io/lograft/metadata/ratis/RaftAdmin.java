package io.lograft.metadata.ratis;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends administrative requests to the local Raft server: leadership transfers, voter changes and checkpoints. Each has
 * a timeout. They are sent on a separate executor, because Ratis may block the caller. Thread-safe.
 */
final class RaftAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(RaftAdmin.class);
    private static final long CHECKPOINT_TIMEOUT_MS = 5_000;

    private final RaftServer server;
    private final RaftGroup group;
    private final ClientId clientId;
    private final AtomicLong callIds;
    private final Executor executor;

    RaftAdmin(RaftServer server, RaftGroup group, ClientId clientId, AtomicLong callIds, Executor executor) {
        this.server = server;
        this.group = group;
        this.clientId = clientId;
        this.callIds = callIds;
        this.executor = executor;
    }

    private interface Call {
        CompletableFuture<RaftClientReply> start() throws IOException;
    }

    private CompletableFuture<RaftClientReply> send(Call call, long timeoutMs) {
        CompletableFuture<RaftClientReply> reply = new CompletableFuture<>();
        try {
            executor.execute(() -> {
                try {
                    call.start().whenComplete((response, failure) -> {
                        if (failure != null) {
                            reply.completeExceptionally(failure);
                        } else {
                            reply.complete(response);
                        }
                    });
                } catch (IOException | RuntimeException e) {
                    reply.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException closed) {
            reply.completeExceptionally(closed);
        }
        return reply.orTimeout(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /**
     * Transfers the Raft leadership to another voter. Ratis accepts no commands while it waits for that voter to catch
     * up, so the timeout should be short. After a timeout the old leader continues.
     */
    CompletableFuture<MetadataCommandReply> transferTo(Voter voter, long timeoutMs) {
        BrokerId to = voter.address().broker();
        return transfer(RaftGroupMapper.peerId(voter), timeoutMs, "broker " + to + " did not take over");
    }

    /**
     * Makes the leader a follower, so that an election follows. Unlike a transfer, it works before the leader's first
     * commit.
     */
    CompletableFuture<MetadataCommandReply> stepDown(long timeoutMs) {
        return transfer(null, timeoutMs, "the leader did not step down");
    }

    private CompletableFuture<MetadataCommandReply> transfer(RaftPeerId successor, long timeoutMs, String failureText) {
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                clientId, server.getId(), group.getGroupId(), callIds.getAndIncrement(), successor, timeoutMs);
        return send(() -> server.transferLeadershipAsync(request), timeoutMs + 500)
                .handle((reply, failure) -> outcome(reply, failure, failureText));
    }

    /** Changes the voters to {@code wanted} if they still equal {@code present}. One may join, and one may leave. */
    CompletableFuture<MetadataCommandReply> setVoters(VoterSet present, List<Voter> wanted, long timeoutMs) {
        SetConfigurationRequest request = new SetConfigurationRequest(
                clientId,
                server.getId(),
                group.getGroupId(),
                callIds.getAndIncrement(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setServersInCurrentConf(peers(present.voters()))
                        .setServersInNewConf(peers(wanted))
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .build());
        return send(() -> server.setConfigurationAsync(request), timeoutMs)
                .handle((reply, failure) -> outcome(reply, failure, "the voters could not be changed"));
    }

    private static List<RaftPeer> peers(List<Voter> voters) {
        return voters.stream().map(RaftGroupMapper::peer).toList();
    }

    /** Makes a checkpoint now, so that the log can be purged; the future gives its index. */
    CompletableFuture<Long> checkpoint() {
        SnapshotManagementRequest request = SnapshotManagementRequest.newCreate(
                clientId, server.getId(), group.getGroupId(), callIds.getAndIncrement(), CHECKPOINT_TIMEOUT_MS, 1);
        return send(() -> server.snapshotManagementAsync(request), 2 * CHECKPOINT_TIMEOUT_MS)
                .thenApply(RaftClientReply::getLogIndex);
    }

    private static MetadataCommandReply outcome(RaftClientReply reply, Throwable failure, String what) {
        Throwable cause = failure != null ? failure : reply.getException();
        if (cause == null) {
            return MetadataCommandReply.OK;
        }
        Throwable root = FutureErrors.unwrap(cause);
        LOG.info("{}: {}", what, root.toString());
        MetadataCommandReply refusal = refusal(root);
        return MetadataCommandReply.refused(refusal.error(), what + ": " + refusal.message());
    }

    /** Translates a Ratis exception into an error for operators. The original is in the log. */
    static MetadataCommandReply refusal(Throwable cause) {
        return switch (cause) {
            case NotLeaderException deposed ->
                MetadataCommandReply.refused(ErrorCode.NOT_CONTROLLER, "this broker is no longer the controller");
            case LeaderNotReadyException notReady ->
                MetadataCommandReply.refused(ErrorCode.CONTROLLER_UNAVAILABLE, "the controller was only just elected");
            case LeaderSteppingDownException handingOver ->
                MetadataCommandReply.refused(ErrorCode.CONTROLLER_UNAVAILABLE, "the controller is handing over");
            case ReconfigurationInProgressException busy ->
                MetadataCommandReply.refused(
                        ErrorCode.VOTER_CHANGE_IN_PROGRESS, "another change of the voters is under way");
            case ReconfigurationTimeoutException late ->
                MetadataCommandReply.refused(
                        ErrorCode.VOTER_NOT_CAUGHT_UP,
                        "the new voter does not answer the controller; check that its Raft port can be reached, and try again");
            case TransferLeadershipException refused ->
                MetadataCommandReply.refused(
                        ErrorCode.VOTER_NOT_CAUGHT_UP, "the election was not won in time; try again");
            case RejectedExecutionException closed ->
                MetadataCommandReply.refused(ErrorCode.UNAVAILABLE, "the broker is stopping");
            case TimeoutException late -> MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "no answer in time");
            default -> MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "the controller's log has the cause");
        };
    }
}
