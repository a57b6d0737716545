package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.ProbeRequest;
import io.lograft.proto.v1.ProbeResponse;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a client gets over a real connection, for each way in which the work on its call can end. */
@Timeout(60)
class GrpcUnaryResponderTest {
    private static final BrokerId BROKER = new BrokerId(1);
    private static final ProbeResponse RESPONSE =
            ProbeResponse.newBuilder().setBrokerId(1).build();

    private volatile Consumer<StreamObserver<ProbeResponse>> service;
    private LoopbackGrpc grpc;
    private PeerCalls peers;

    @BeforeEach
    void start() throws IOException {
        grpc = LoopbackGrpc.start(
                new GrpcTransport(1),
                server -> server.addService(new ControllerServiceGrpc.ControllerServiceImplBase() {
                    @Override
                    public void probe(ProbeRequest request, StreamObserver<ProbeResponse> client) {
                        service.accept(client);
                    }
                }));
        peers = broker -> Optional.of(grpc.channel()).filter(channel -> broker.equals(BROKER));
    }

    @AfterEach
    void stop() {
        grpc.close();
    }

    private CompletableFuture<ProbeResponse> ask(BrokerId broker) {
        return peers.call(broker, ControllerServiceGrpc.getProbeMethod(), ProbeRequest.getDefaultInstance(), 60_000);
    }

    private CompletableFuture<ProbeResponse> askAsBroker(LeaderLookupResult destination) {
        return peers.callAsBroker(
                destination, ControllerServiceGrpc.getProbeMethod(), ProbeRequest.getDefaultInstance(), 60_000);
    }

    private static String outcome(CompletableFuture<ProbeResponse> call) {
        return call.handle((response, failure) ->
                        failure == null ? "answered" : GrpcErrors.of(failure).toString())
                .join();
    }

    private String outcomeOfThrowing(RuntimeException thrown) {
        service = client -> GrpcUnaryResponder.serve(client, () -> {
            throw thrown;
        });
        return outcome(ask(BROKER));
    }

    @Test
    void aRefusalKeepsItsCodeAndMessage() {
        assertThat(outcomeOfThrowing(new RequestFailedException(ErrorCode.BUSY, "later")))
                .isEqualTo("BUSY: later");
        assertThat(outcomeOfThrowing(GrpcErrors.exception(ErrorCode.NOT_LEADER, "ask 2")))
                .isEqualTo("NOT_LEADER: ask 2");
        assertThat(outcomeOfThrowing(new IllegalArgumentException("no name"))).isEqualTo("INVALID_REQUEST: no name");
    }

    @Test
    void anUnforeseenFailureIsAnsweredWithoutItsMessage() {
        service = client -> GrpcUnaryResponder.respondLater(
                client, CompletableFuture.failedFuture(new IllegalArgumentException("hunter22")));

        assertThat(outcome(ask(BROKER))).startsWith("INTERNAL").doesNotContain("hunter22");
        assertThat(outcomeOfThrowing(new IllegalStateException("hunter22")))
                .startsWith("INTERNAL")
                .doesNotContain("hunter22");
    }

    @Test
    void aServiceWordsTheFailuresThatItForesees() {
        service = client -> GrpcUnaryResponder.serve(
                client,
                () -> CompletableFuture.failedFuture(new IllegalStateException("loading")),
                thrown -> new Failure(ErrorCode.COORDINATOR_NOT_AVAILABLE, thrown.getMessage()));

        assertThat(outcome(ask(BROKER))).isEqualTo("COORDINATOR_NOT_AVAILABLE: loading");
    }

    @Test
    void anAnswerToAClientThatHasGoneIsDropped() {
        CompletableFuture<StreamObserver<ProbeResponse>> held = new CompletableFuture<>();
        CompletableFuture<Void> gone = new CompletableFuture<>();
        service = client -> {
            Context.current().addListener(cancelled -> gone.complete(null), Runnable::run);
            held.complete(client);
        };
        try (Context.CancellableContext call = Context.current().withCancellation()) {
            call.run(() -> ask(BROKER));
            held.join();
        }
        gone.join();
        // This call passes the server's thread behind the cancellation.
        service = client -> GrpcUnaryResponder.respond(client, RESPONSE);
        assertThat(ask(BROKER).join()).isEqualTo(RESPONSE);

        assertThatCode(() -> GrpcUnaryResponder.respond(held.join(), RESPONSE)).doesNotThrowAnyException();
    }

    @Test
    @Tag("slow")
    void onlyABrokersOwnCallOutlivesTheCallThatItServes() throws Exception {
        service = client -> GrpcUnaryResponder.respond(client, RESPONSE);
        Context.CancellableContext ended = Context.current().withCancellation();
        ended.close();

        assertThat(outcome(ended.call(() -> ask(BROKER)))).startsWith("UNAVAILABLE");
        assertThat(outcome(ended.call(() -> askAsBroker(new LeaderLookupResult.Found(BROKER)))))
                .isEqualTo("answered");
    }

    @Test
    void aCallWithoutADestinationFailsWithTheReason() {
        assertThat(outcome(ask(new BrokerId(2)))).isEqualTo("UNKNOWN_BROKER: no broker has registered as 2");
        assertThat(outcome(askAsBroker(new LeaderLookupResult.Found(new BrokerId(2)))))
                .isEqualTo("UNAVAILABLE: broker 2 is not known here");
        assertThat(outcome(
                        askAsBroker(new LeaderLookupResult.Missing(ErrorCode.COORDINATOR_NOT_AVAILABLE, "no leader"))))
                .isEqualTo("COORDINATOR_NOT_AVAILABLE: no leader");
    }
}
