package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.model.BrokerId;
import io.lograft.model.Failure;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.ProbeRequest;
import io.lograft.proto.v1.ProbeResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two questions for a broker that takes the call and then hangs. */
@Timeout(60)
class LeaderAwarePeerCallTest {
    private static final BrokerId ASKED = new BrokerId(1);

    private final ManualLoop time = new ManualLoop();
    private final CompletableFuture<StreamObserver<ProbeResponse>> held = new CompletableFuture<>();
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private final CompletableFuture<String> moving = new CompletableFuture<>();
    private final CompletableFuture<String> staying = new CompletableFuture<>();
    private BrokerId leaderOfMoving = ASKED;
    private LoopbackGrpc grpc;

    @BeforeEach
    void start() throws IOException {
        grpc = LoopbackGrpc.start(
                new GrpcTransport(1),
                server -> server.addService(new ControllerServiceGrpc.ControllerServiceImplBase() {
                    @Override
                    public void probe(ProbeRequest request, StreamObserver<ProbeResponse> client) {
                        Context.current().addListener(call -> cancelled.complete(null), Runnable::run);
                        held.complete(client);
                    }
                }));
    }

    @AfterEach
    void stop() {
        grpc.close();
    }

    private void call(PeerCalls peers) {
        List<LeaderAwarePeerCall.PendingRequest<String>> questions = List.of(
                new LeaderAwarePeerCall.PendingRequest<>(() -> new LeaderLookupResult.Found(leaderOfMoving), moving),
                new LeaderAwarePeerCall.PendingRequest<>(() -> new LeaderLookupResult.Found(ASKED), staying));
        new LeaderAwarePeerCall<>(time.loop(), ASKED, questions, Failure::toString)
                .start(
                        peers,
                        ControllerServiceGrpc.getProbeMethod(),
                        ProbeRequest.getDefaultInstance(),
                        response -> staying.complete("answered"));
    }

    private StreamObserver<ProbeResponse> hangingCall() {
        call(broker -> Optional.of(grpc.channel()));
        return held.join();
    }

    @Test
    void aQuestionWaitsNoLongerThanItsBrokerLeads() {
        StreamObserver<ProbeResponse> broker = hangingCall();
        time.pass(1_000);
        assertThat(moving).isNotDone();

        leaderOfMoving = new BrokerId(2);
        time.pass(250);
        assertThat(moving).isCompletedWithValue("UNAVAILABLE: broker 1 did not answer: it leads no more");

        GrpcUnaryResponder.respond(broker, ProbeResponse.getDefaultInstance());
        assertThat(staying.join()).isEqualTo("answered");
    }

    @Test
    void theCallIsCancelledWhenItsTimeIsOver() {
        hangingCall();
        time.pass(7_999);
        assertThat(staying).isNotDone();

        time.pass(1);
        assertThat(staying).isCompletedWithValue("UNAVAILABLE: broker 1 did not answer: 8000 ms have passed");
        cancelled.join();
    }

    @Test
    void aQuestionThatTheResponsesLeaveOutIsRefused() {
        GrpcUnaryResponder.respond(hangingCall(), ProbeResponse.getDefaultInstance());

        assertThat(moving.join()).endsWith("it ended the call");
        assertThat(staying).isCompletedWithValue("answered");
    }

    @Test
    void aBrokerWithoutAnAddressIsNotWaitedFor() {
        call(broker -> Optional.empty());

        assertThat(staying).isCompletedWithValue("UNAVAILABLE: broker 1 did not answer: its address is not known");
    }
}
