package io.lograft.metadata.ratis;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Rejects Raft requests that are addressed to another voter of the metadata quorum. Such requests arrive when the other
 * voter's host name still resolves to an IP address that this broker has taken over. Without this check, Ratis (the
 * Raft library) would serve them, and the leader would count this broker's acknowledgements as those of two voters.
 * Thread-safe.
 */
record RaftRecipientInterceptor(RaftPeerId self) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return new RaftRequestFilter<>(
                call,
                next.startCall(call, headers),
                new Metadata(),
                request -> headerOf(request)
                        .map(RaftRpcRequestProto::getReplyId)
                        .filter(recipient -> !recipient.equals(self.toByteString()))
                        .map(recipient ->
                                "the address of voter " + recipient.toStringUtf8() + " leads to voter " + self));
    }

    private static Optional<RaftRpcRequestProto> headerOf(Object message) {
        return switch (message) {
            case AppendEntriesRequestProto append -> Optional.of(append.getServerRequest());
            case RequestVoteRequestProto vote -> Optional.of(vote.getServerRequest());
            case InstallSnapshotRequestProto snapshot -> Optional.of(snapshot.getServerRequest());
            case StartLeaderElectionRequestProto election -> Optional.of(election.getServerRequest());
            default -> Optional.empty();
        };
    }
}
