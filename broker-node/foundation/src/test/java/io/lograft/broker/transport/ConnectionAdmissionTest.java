package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.ConnectionLimits;
import io.lograft.broker.budget.ConnectionLimitsConfig;
import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.JoinGroupRequest;
import io.lograft.proto.v1.JoinGroupResponse;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishOneResponse;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A gRPC port with very small budgets, on loopback. */
@Timeout(60)
final class ConnectionAdmissionTest {
    private static final Duration NEVER = Duration.ofDays(1);

    private final BrokerResourcePools budgets = new BrokerResourcePools(
            new TenantFairSharePool(20 << 10),
            new TenantFairSharePool(1 << 20),
            new TenantFairSharePool(4 << 20),
            new TenantFairSharePool(2 << 20),
            new TenantFairSharePool(1),
            new TenantFairSharePool(1),
            new TenantFairSharePool(1),
            new TenantFairSharePool(1),
            new TenantFairSharePool(2 << 20),
            2 << 20,
            new LimitRejectionCounter(),
            new HeapBudget(MemoryPlan.ofHeap(256 << 20)));
    private final BlockingQueue<ServerCallStreamObserver<?>> begun = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<ClientCall.Listener<byte[]>> relayed = new LinkedBlockingQueue<>();
    private boolean claimsBroker;
    private LoopbackGrpc grpc;
    private ManagedChannel channel;

    private void start(Duration lookInterval) throws IOException {
        ConnectionAdmission admission = new ConnectionAdmission(
                ConnectionLimitsConfig.DEFAULT, new ConnectionLimits(100, 40, 10, 1, 1), budgets, Optional.empty());
        GrpcCallMemoryLimiter calls = new GrpcCallMemoryLimiter(admission);
        grpc = LoopbackGrpc.start(
                new GrpcTransport(1, admission, lookInterval),
                server -> server.addTransportFilter(calls)
                        .intercept(new Claims())
                        .intercept(calls)
                        .addService(new Unhurried())
                        .fallbackHandlerRegistry(
                                new GrpcRelayHandlerRegistry(broker -> Optional.of(new SilentBroker()))));
        channel = grpc.channel();
    }

    @AfterEach
    void stop() {
        grpc.close();
    }

    @Test
    void aSilentConnectionMakesRoomForTheNextOne() throws Exception {
        start(NEVER);
        try (Socket silent =
                new Socket(InetAddress.getLoopbackAddress(), grpc.server().getPort())) {
            publish(new Client<>());
            begun.take();
            silent.getInputStream().readAllBytes();
            assertThat(budgets.refusals().of(OverloadLimitName.NEW_CONNECTIONS)).isEqualTo(1);
        }
    }

    @Test
    void aCallWithoutAFirstRequestEnds() throws Exception {
        start(Duration.ofMillis(1));
        Client<PublishRequest, PublishResponse> client = new Client<>();
        publish(client);
        assertEnded(client, ErrorCode.REQUEST_TIMED_OUT, "(limit request-time)");
        assertThat(statusOf(client)).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(events.take()).isEqualTo("cancelled");
        assertThat(budgets.openCalls().held()).isZero();
    }

    @Test
    void oneCallTooManyIsRefusedAndTheConnectionStaysUsable() throws Exception {
        start(NEVER);
        StreamObserver<PublishRequest> first = publish(new Client<>());
        // Calls that begin while the channel connects may overtake each other.
        ServerCallStreamObserver<?> firstAtServer = begun.take();
        for (int i = 0; i < 2; i++) {
            publish(new Client<>());
            begun.take();
        }
        Client<PublishRequest, PublishResponse> fourth = new Client<>();
        publish(fourth).onNext(record(100));
        assertEnded(
                fourth, ErrorCode.BUSY, "address 127.0.0.1 has too many calls open at this broker (limit open-calls)");
        assertThat(GrpcErrors.of(fourth.failure.join()).failure().limit()).isEqualTo("open-calls");
        assertThat(statusOf(fourth)).isEqualTo(Status.Code.UNAVAILABLE);
        Client<PublishOneRequest, PublishOneResponse> single = new Client<>();
        LogServiceGrpc.newStub(channel).publishOne(PublishOneRequest.getDefaultInstance(), single);
        assertThat(statusOf(single)).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

        firstAtServer.request(1);
        first.onNext(record(7));
        assertThat(events.take()).isEqualTo("record of 7");
    }

    @Test
    void requestsThatAreNotReadCountAgainstTheShare() throws Exception {
        start(NEVER);
        Client<PublishRequest, PublishResponse> client = new Client<>();
        publish(client).onNext(record(900 << 10));
        assertEnded(client, ErrorCode.BUSY, "(limit request-memory)");
        assertThat(budgets.ordinaryRequests().held()).isZero();
    }

    @Test
    @Tag("slow")
    void largeRequestsAreLetInWholeOrNotAtAll() throws Exception {
        start(NEVER);
        Client<PublishRequest, PublishResponse> client = new Client<>();
        StreamObserver<PublishRequest> requests = publish(client);
        begun.take().request(3);
        for (int i = 0; i < 2; i++) {
            requests.onNext(record(2_500_000));
            assertThat(events.take()).isEqualTo("record of 2500000");
        }
        requests.onNext(record(4 << 20));
        assertEnded(client, ErrorCode.BUSY, "(limit request-memory)");
        assertThat(budgets.largeRequests().held()).isZero();
    }

    @Test
    void aTenantThatReadsNothingGetsNoMoreRecordsUntilItDoes() throws Exception {
        start(NEVER);
        Client<SubscribeRequest, SubscribeResponse> frozen = new Client<>();
        LogServiceGrpc.newStub(channel).subscribe(frozen);
        @SuppressWarnings("unchecked")
        var toFrozen = (ServerCallStreamObserver<SubscribeResponse>) begun.take();
        LogServiceGrpc.newStub(channel).subscribe(new Client<>());
        ServerCallStreamObserver<?> toOther = begun.take();

        toFrozen.onNext(SubscribeResponse.newBuilder()
                .addRecords(LogRecord.newBuilder().setValue(ByteString.copyFrom(new byte[3 << 20])))
                .build());
        events.clear();
        assertThat(toOther.isReady()).isFalse();

        frozen.requests.request(1);
        do {
            assertThat(events.take()).isEqualTo("ready");
        } while (!toOther.isReady());
        assertThat(budgets.responses().held()).isZero();
    }

    @Test
    void aRelayedRequestCountsAtTheBrokerThatRelaysIt() throws Exception {
        start(NEVER);
        Client<JoinGroupRequest, JoinGroupResponse> client = new Client<>();
        ClientCalls.asyncUnaryCall(
                relayedCall(GroupServiceGrpc.getJoinGroupMethod()),
                JoinGroupRequest.newBuilder().setGroupId("g".repeat(8 << 10)).build(),
                client);
        assertEnded(client, ErrorCode.BUSY, "(limit queued-requests)");
    }

    @Test
    @Tag("slow")
    void relayedStreamsThatAreNotReadCountWithTheirWindows() throws Exception {
        start(NEVER);
        byte[] response = SubscribeResponse.newBuilder()
                .addRecords(LogRecord.newBuilder().setValue(ByteString.copyFrom(new byte[1_200_000])))
                .build()
                .toByteArray();
        Client<SubscribeRequest, SubscribeResponse> first = new Client<>();
        ClientCalls.asyncBidiStreamingCall(relayedCall(LogServiceGrpc.getSubscribeMethod()), first);
        ClientCall.Listener<byte[]> toFirst = relayed.take();
        Client<SubscribeRequest, SubscribeResponse> second = new Client<>();
        ClientCalls.asyncBidiStreamingCall(relayedCall(LogServiceGrpc.getSubscribeMethod()), second);
        ClientCall.Listener<byte[]> toSecond = relayed.take();

        toFirst.onMessage(response);
        assertThat(budgets.relayedResponses().held()).isEqualTo(1 << 20);
        toSecond.onMessage(response);
        assertThat(events.take()).isEqualTo("cancelled at the other broker");
        second.requests.request(1);
        assertEnded(second, ErrorCode.BUSY, "(limit relayed-responses)");

        toFirst.onClose(Status.OK, new Metadata());
        assertThat(budgets.relayedResponses().held()).isZero();
    }

    @Test
    void aConnectionThatClaimsToBeABrokersEscapesTheSharesButNotItsOwnLimit() throws Exception {
        claimsBroker = true;
        start(NEVER);
        for (int i = 0; i < 10; i++) {
            publish(new Client<>());
            begun.take();
        }
        assertThat(budgets.openCalls().held()).isZero();

        Client<PublishRequest, PublishResponse> client = new Client<>();
        publish(client).onNext(record(900 << 10));
        publish(new Client<>()).onNext(record(900 << 10));
        publish(new Client<>()).onNext(record(900 << 10));

        client.failure.join();
        assertThat(budgets.refusals().of(OverloadLimitName.UNVERIFIED_BROKERS)).isEqualTo(1);
    }

    private <Q, R> ClientCall<Q, R> relayedCall(MethodDescriptor<Q, R> method) {
        String name = GrpcRelayHandlerRegistry.PREFIX + "2." + method.getFullMethodName();
        return channel.newCall(method.toBuilder().setFullMethodName(name).build(), CallOptions.DEFAULT);
    }

    private StreamObserver<PublishRequest> publish(Client<PublishRequest, PublishResponse> client) {
        return LogServiceGrpc.newStub(channel).publish(client);
    }

    private static PublishRequest record(int bytes) {
        return PublishRequest.newBuilder()
                .setRecord(NewRecord.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])))
                .build();
    }

    private static void assertEnded(Client<?, ?> client, ErrorCode code, String part) {
        RemoteError error = GrpcErrors.of(client.failure.join());
        assertThat(error.message()).contains(part);
        assertThat(error.code()).isEqualTo(code);
    }

    private static Status.Code statusOf(Client<?, ?> client) {
        return Status.fromThrowable(client.failure.join()).getCode();
    }

    /** Stands for the gate. */
    private final class Claims implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            if (claimsBroker) {
                GrpcCallMemoryLimiter.permitOf(call).orElseThrow().admitUnverified();
            }
            return next.startCall(call, headers);
        }
    }

    /** Takes every call, and leaves the responses to the test. */
    private final class SilentBroker extends Channel {
        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            Context context = Context.current();
            return new ClientCall<>() {
                private Listener<R> listener;

                @Override
                @SuppressWarnings("unchecked")
                public void start(Listener<R> responses, Metadata headers) {
                    listener = responses;
                    // Like a real call, this one ends if its context is cancelled with a cause.
                    context.addListener(
                            ended -> Optional.ofNullable(ended.cancellationCause())
                                    .ifPresent(cause -> cancel("its context is cancelled", cause)),
                            Runnable::run);
                    relayed.add((Listener<byte[]>) responses);
                }

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(String message, Throwable cause) {
                    listener.onClose(Status.CANCELLED, new Metadata());
                    events.add("cancelled at the other broker");
                }

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }

        @Override
        public String authority() {
            return "silent";
        }
    }

    /** Reads only when the test says so. */
    private static class Client<Q, R> implements ClientResponseObserver<Q, R> {
        private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
        private ClientCallStreamObserver<Q> requests;

        @Override
        public void beforeStart(ClientCallStreamObserver<Q> call) {
            requests = call;
            call.disableAutoRequestWithInitial(0);
        }

        @Override
        public void onNext(R message) {}

        @Override
        public void onError(Throwable cause) {
            failure.complete(cause);
        }

        @Override
        public void onCompleted() {}
    }

    /** A service that reads requests only when the test tells it to. */
    private final class Unhurried extends LogServiceGrpc.LogServiceImplBase {
        @Override
        public StreamObserver<PublishRequest> publish(StreamObserver<PublishResponse> responses) {
            ServerCallStreamObserver<?> call = (ServerCallStreamObserver<?>) responses;
            call.disableAutoRequest();
            call.setOnCancelHandler(() -> events.add("cancelled"));
            begun.add(call);
            return new Client<PublishRequest, PublishRequest>() {
                @Override
                public void onNext(PublishRequest request) {
                    events.add("record of " + request.getRecord().getValue().size());
                }
            };
        }

        @Override
        public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> responses) {
            ServerCallStreamObserver<?> call = (ServerCallStreamObserver<?>) responses;
            call.setOnReadyHandler(() -> events.add("ready"));
            begun.add(call);
            return new Client<SubscribeRequest, SubscribeRequest>();
        }
    }
}
