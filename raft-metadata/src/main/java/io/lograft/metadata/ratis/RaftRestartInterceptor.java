package io.lograft.metadata.ratis;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Keeps those Raft requests from the Raft library (Ratis) that a restarted voter may not serve yet, as its {@link
 * VoterRestartGate} decides. To the sender's Ratis, the voter is still down. A trailer tells the sender's gate that it is
 * reachable. Thread-safe.
 */
record RaftRestartInterceptor(VoterRestartGateRuntime gate) implements ServerInterceptor {
    private static final Metadata.Key<String> REFUSED =
            Metadata.Key.of("lograft-restart-gate", Metadata.ASCII_STRING_MARSHALLER);

    /** Returns true if a request has failed because its recipient's gate has refused it. */
    static boolean hasCaused(Throwable failure) {
        Metadata trailers = Status.trailersFromThrowable(failure);
        return trailers != null && trailers.containsKey(REFUSED);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        AmendedCall<Q, R> amended = new AmendedCall<>(call, gate);
        Metadata trailers = new Metadata();
        trailers.put(REFUSED, "refused");
        return new RaftRequestFilter<>(call, next.startCall(amended, headers), trailers, request -> {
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
