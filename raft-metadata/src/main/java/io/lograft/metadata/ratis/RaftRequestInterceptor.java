package io.lograft.metadata.ratis;

import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * Intercepts the Raft requests of the metadata quorum's other voters before the Raft library (Ratis) handles them. It
 * records when each voter was last heard from, and caps the commit index of appends to work around a Ratis bug
 * ({@link RaftCommitIndexLimiter}).
 *
 * <p>It also reports the leader's heartbeats, the end of the leader's append streams, and pre-votes to
 * {@link EarlyRaftElectionRuntime}, which uses them to replace a dead leader before the election timeout. Thread-safe.
 */
final class RaftRequestInterceptor implements GrpcServices.Customizer, ServerInterceptor {
    private final Map<RaftPeerId, Long> lastRequestNs = new ConcurrentHashMap<>();
    private final EarlyRaftElectionRuntime election;

    RaftRequestInterceptor(EarlyRaftElectionRuntime election) {
        this.election = election;
    }

    /** How long the voter has been silent, but not more than the time given. */
    long silenceMs(RaftPeerId voter, long mostMs) {
        Long lastNs = lastRequestNs.get(voter);
        return lastNs == null ? mostMs : Math.min(mostMs, (System.nanoTime() - lastNs) / 1_000_000);
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        return builder.intercept(this);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        WatchedCall<Q, R> watched = new WatchedCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(watched, headers)) {
            @Override
            public void onMessage(Q message) {
                super.onMessage(watched.seen(message));
            }

            @Override
            public void onCancel() {
                watched.ended();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                watched.ended();
                super.onComplete();
            }
        };
    }

    /** One request for a vote, or one stream of appends. gRPC delivers a call's events one after the other. */
    private final class WatchedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private RequestVoteRequestProto voteRequest;
        /** The sender of the appends; null if there were none. */
        private ByteString leader;

        private long leaderTerm;

        private WatchedCall(ServerCall<Q, R> call) {
            super(call);
        }

        @SuppressWarnings("unchecked") // The replacement has the class of the message.
        private Q seen(Q message) {
            if (message instanceof AppendEntriesRequestProto append) {
                leader = append.getServerRequest().getRequestorId();
                leaderTerm = append.getLeaderTerm();
                recordRequest(leader);
                election.leaderHeard(leaderTerm);
                return (Q) RaftCommitIndexLimiter.limit(append);
            }
            if (message instanceof RequestVoteRequestProto vote) {
                voteRequest = vote;
                recordRequest(vote.getServerRequest().getRequestorId());
            }
            return message;
        }

        @Override
        @SuppressWarnings("unchecked") // The replacement has the class of the message.
        public void sendMessage(R message) {
            super.sendMessage(
                    message instanceof RequestVoteReplyProto reply ? (R) election.amend(voteRequest, reply) : message);
        }

        private void ended() {
            if (leader != null && !leader.isEmpty()) {
                election.streamEnded(RaftPeerId.valueOf(leader), leaderTerm);
            }
        }
    }

    private void recordRequest(ByteString voter) {
        if (!voter.isEmpty()) {
            lastRequestNs.put(RaftPeerId.valueOf(voter), System.nanoTime());
        }
    }
}
