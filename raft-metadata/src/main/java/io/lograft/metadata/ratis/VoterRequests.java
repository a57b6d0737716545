package io.lograft.metadata.ratis;

import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * Sees the requests of other voters before Ratis does: notes whom they come from, and applies {@link CommitBound}. Safe
 * for use by several threads.
 */
final class VoterRequests implements GrpcServices.Customizer, ServerInterceptor {
    private final Map<RaftPeerId, Long> lastRequestNs = new ConcurrentHashMap<>();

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
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                super.onMessage(seen(message));
            }
        };
    }

    @SuppressWarnings("unchecked") // The replacement has the class of the message.
    private <Q> Q seen(Q message) {
        if (message instanceof AppendEntriesRequestProto append) {
            recordRequest(append.getServerRequest().getRequestorId());
            return (Q) CommitBound.applied(append);
        }
        if (message instanceof RequestVoteRequestProto vote) {
            recordRequest(vote.getServerRequest().getRequestorId());
        }
        return message;
    }

    private void recordRequest(ByteString voter) {
        if (!voter.isEmpty()) {
            lastRequestNs.put(RaftPeerId.valueOf(voter), System.nanoTime());
        }
    }
}
