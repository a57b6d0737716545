package io.lograft.metadata.ratis;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.InternalConfigurator;
import org.apache.ratis.thirdparty.io.grpc.InternalConfiguratorRegistry;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Fails the requests for votes that a restarted voter may not send yet, as its {@link VoterRestartGate} decides. The
 * Raft library (Ratis) can pause elections only once its server runs, which is too late, and takes no interceptors for
 * its channels. So this one is installed for all channels of the gRPC that Ratis shades, and finds the gate by the
 * request's sender. Thread-safe.
 */
final class RaftCandidacyInterceptor implements ClientInterceptor {
    private static final Map<ByteString, VoterRestartGateRuntime> GATES = new ConcurrentHashMap<>();

    static {
        InternalConfiguratorRegistry.setConfigurators(List.of(new InternalConfigurator() {
            @Override
            public void configureChannelBuilder(ManagedChannelBuilder<?> builder) {
                builder.intercept(new RaftCandidacyInterceptor());
            }
        }));
    }

    private RaftCandidacyInterceptor() {}

    /** Must be called before the voter's Raft server is built. */
    static void register(RaftPeerId voter, VoterRestartGateRuntime gate) {
        GATES.put(voter.toByteString(), gate);
    }

    static void unregister(RaftPeerId voter, VoterRestartGateRuntime gate) {
        GATES.remove(voter.toByteString(), gate);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void sendMessage(Q message) {
                if (message instanceof RequestVoteRequestProto vote && !isAdmitted(vote)) {
                    throw Status.UNAVAILABLE
                            .withDescription("this voter has restarted, and may not run for leader yet")
                            .asRuntimeException();
                }
                super.sendMessage(message);
            }
        };
    }

    private static boolean isAdmitted(RequestVoteRequestProto vote) {
        VoterRestartGateRuntime gate = GATES.get(vote.getServerRequest().getRequestorId());
        return gate != null && gate.admitsOutgoing(vote);
    }
}
