package io.lograft.metadata.ratis;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Keeps those Raft requests from the Raft library (Ratis) that a restarted voter may not serve yet, as its {@link
 * VoterRestartGate} decides. To the sender, the voter is still down. Thread-safe.
 */
record RaftRestartInterceptor(VoterRestartGateRuntime gate) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        AmendedCall<Q, R> amended = new AmendedCall<>(call, gate);
        return new RaftRequestFilter<>(call, next.startCall(amended, headers), request -> {
            if (request instanceof RequestVoteRequestProto vote) {
                amended.voteRequest = vote;
            }
            return gate.admitsIncoming(request)
                    ? Optional.empty()
                    : Optional.of("the voter has restarted, and is comparing its log with those of the others");
        });
    }

    private static final class AmendedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final VoterRestartGateRuntime gate;
        private volatile RequestVoteRequestProto voteRequest;

        private AmendedCall(ServerCall<Q, R> call, VoterRestartGateRuntime gate) {
            super(call);
            this.gate = gate;
        }

        @Override
        @SuppressWarnings("unchecked") // The replacement has the class of the message.
        public void sendMessage(R message) {
            super.sendMessage(
                    message instanceof RequestVoteReplyProto reply ? (R) gate.amend(voteRequest, reply) : message);
        }
    }
}
