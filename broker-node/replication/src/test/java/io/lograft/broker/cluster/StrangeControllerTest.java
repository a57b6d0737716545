package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.FindControllerRequest;
import io.lograft.proto.v1.FindControllerResponse;
import io.lograft.proto.v1.SessionRequest;
import io.lograft.proto.v1.SessionResponse;
import io.lograft.proto.v1.SubmitRequest;
import io.lograft.proto.v1.SubmitResponse;
import io.lograft.proto.v1.VoterSet;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A controller whose answers make no sense: the broker opens another session each time, and lives on. */
@Timeout(60)
final class StrangeControllerTest {
    private static final SessionResponse REGISTERED = SessionResponse.newBuilder()
            .setRegistered(SessionResponse.Registered.newBuilder()
                    .setClusterId("c")
                    .setBrokerEpoch(1)
                    .setResumed(true))
            .build();
    private static final List<SessionResponse> STRANGE = List.of(
            SessionResponse.newBuilder()
                    .setVoters(VoterSet.newBuilder().addStalled(-3))
                    .build(),
            SessionResponse.newBuilder()
                    .setVoters(VoterSet.newBuilder().addVoters("nobody"))
                    .build(),
            SessionResponse.newBuilder()
                    .setIsrRefusals(SessionResponse.IsrRefusals.newBuilder()
                            .addRefusals(SessionResponse.IsrRefusal.newBuilder()
                                    .setTopicId(ByteString.copyFromUtf8("short")))
                            .addRefusals(SessionResponse.IsrRefusal.getDefaultInstance()))
                    .build(),
            SessionResponse.newBuilder()
                    .setChange(SessionResponse.Change.newBuilder()
                            .setIndex(9)
                            .addRecords(ByteString.copyFromUtf8("no record")))
                    .build(),
            SessionResponse.newBuilder()
                    .setImagePart(SessionResponse.ImagePart.newBuilder()
                            .setIndex(9)
                            .addRecords(ByteString.copyFromUtf8("no record")))
                    .build());

    private final Queue<Throwable> fatal = new ConcurrentLinkedQueue<>();
    private final AtomicInteger questions = new AtomicInteger();
    private final AtomicInteger sessions = new AtomicInteger();
    private final CompletableFuture<SessionResponse> laterImage = new CompletableFuture<>();
    private final GrpcTransport transport = new GrpcTransport(1);
    private final EventLoop loop = new EventLoop("metadata", Clock.SYSTEM, 1_000, fatal::add);
    private Server server;
    private BrokerSession session;

    @BeforeEach
    void start() throws Exception {
        server = transport
                .server(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Strange())
                .build()
                .start();
        session = new BrokerSession(
                BrokerSessionConfigFixture.withFixedDirectories(
                        new BrokerId(1),
                        UUID::randomUUID,
                        new BrokerAddress("127.0.0.1", server.getPort(), ""),
                        List.of(),
                        "",
                        List.of(new VoterAddress(new BrokerId(2), "127.0.0.1", 1, server.getPort())),
                        new BrokerSessionConfig.Limits(50, 5_000, 5_000, 10)),
                loop,
                transport,
                new BrokerSessionListener() {
                    @Override
                    public void registered(long brokerEpoch, boolean isResumed) {}

                    @Override
                    public void disconnected() {}

                    @Override
                    public void votersKnown(io.lograft.metadata.ratis.VoterSet voters, Set<BrokerId> stalled) {}

                    @Override
                    public void clockReceived(long controllerWallMs, long agreedWallMs) {}

                    @Override
                    public void diverged(OutdatedMetadataException cause) {
                        fatal.add(cause);
                    }

                    @Override
                    public void refused(io.lograft.wire.RemoteError error) {
                        fatal.add(new AssertionError(error.toString()));
                    }
                },
                StateMachineInterceptor.none());
        session.start();
    }

    @AfterEach
    void stop() {
        session.close();
        server.shutdownNow();
        loop.close();
        transport.close();
    }

    @Test
    void noMessageEndsTheBroker() throws Exception {
        TestCluster.await("each message was answered by another session", () -> sessions.get() > STRANGE.size());
        MetadataCommandReply reply = session.submit(new MetadataCommand.NoOp()).get(20, TimeUnit.SECONDS);
        assertThat(reply.error()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(fatal).isEmpty();
    }

    @Test
    void theMetadataOfAnOldClusterEndsTheBrokerBeforeItIsUsed() throws Exception {
        MetadataRecord old = new MetadataRecord.ClusterRecord("c", MetadataVersion.OLDEST_SERVED - 1, false, false);
        laterImage.complete(SessionResponse.newBuilder()
                .setImagePart(SessionResponse.ImagePart.newBuilder()
                        .setIndex(9)
                        .setLast(true)
                        .addRecords(ByteString.copyFrom(MetadataRecordCodec.toBytes(old))))
                .build());

        TestCluster.await("the broker is refused", () -> !fatal.isEmpty());

        assertThat(fatal).singleElement().asString().contains("UNSUPPORTED_VERSION", "stop all brokers");
        assertThat(session.image().index()).isZero();
    }

    private final class Strange extends ControllerServiceGrpc.ControllerServiceImplBase {
        @Override
        public void findController(FindControllerRequest request, StreamObserver<FindControllerResponse> client) {
            FindControllerResponse.Builder answer = FindControllerResponse.newBuilder();
            client.onNext(
                    switch (questions.getAndIncrement()) {
                        case 0 -> answer.setBrokerId(-7).setControllerId(-7).build();
                        case 1 ->
                            answer.setBrokerId(2)
                                    .setControllerId(-1)
                                    .setController(BrokerEndpoint.newBuilder().setBrokerId(-1))
                                    .build();
                        case 2 ->
                            answer.setControllerId(-1)
                                    .setVoters(VoterSet.newBuilder().addVoters("nobody"))
                                    .build();
                        default -> answer.setBrokerId(2).setControllerId(2).build();
                    });
            client.onCompleted();
        }

        @Override
        public StreamObserver<SessionRequest> session(StreamObserver<SessionResponse> client) {
            int number = sessions.getAndIncrement();
            return new StreamObserver<>() {
                @Override
                public void onNext(SessionRequest request) {
                    if (request.hasRegister()) {
                        client.onNext(REGISTERED);
                        if (number < STRANGE.size()) {
                            client.onNext(STRANGE.get(number));
                        } else {
                            laterImage.thenAccept(client::onNext);
                        }
                    }
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {
                    client.onCompleted();
                }
            };
        }

        @Override
        public void submit(SubmitRequest request, StreamObserver<SubmitResponse> client) {
            client.onNext(SubmitResponse.newBuilder()
                    .setReply(ByteString.copyFromUtf8("no reply"))
                    .build());
            client.onCompleted();
        }
    }
}
