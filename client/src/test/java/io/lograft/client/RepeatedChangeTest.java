package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.client.fake.FakeCluster;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.BalanceServiceGrpc;
import io.lograft.proto.v1.DeleteSchemaRequest;
import io.lograft.proto.v1.DeleteSchemaResponse;
import io.lograft.proto.v1.ElectLeadersResponse;
import io.lograft.proto.v1.FindDeletedTopicRequest;
import io.lograft.proto.v1.FindDeletedTopicResponse;
import io.lograft.proto.v1.MirrorServiceGrpc;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.RestoreServiceGrpc;
import io.lograft.proto.v1.RestoreTopicRequest;
import io.lograft.proto.v1.RestoreTopicResponse;
import io.lograft.proto.v1.SchemaServiceGrpc;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A change that is made while its answer gets lost is asked for again, and is no error then. */
@Timeout(60)
class RepeatedChangeTest {
    @Test
    void topicsAreMadeAndDeletedOnceThoughTheAnswerIsLost() {
        try (FakeCluster fake = new FakeCluster(2);
                Lograft cluster = Lograft.connect(fake.bootstrap())) {
            fake.unansweredChanges.set(1);
            assertThat(cluster.admin().createTopic(NewTopic.of("orders").withPartitions(3)))
                    .satisfies(made -> assertThat(made.name()).isEqualTo("orders"))
                    .satisfies(made -> assertThat(made.partitionCount()).isEqualTo(3));
            assertThat(fake.unansweredChanges).hasValue(0);
            assertThatThrownBy(() -> cluster.admin().createTopic(NewTopic.of("orders")))
                    .hasMessageContaining("it exists");

            fake.unansweredChanges.set(1);
            cluster.admin().deleteTopic("orders");
            assertThat(cluster.admin().listTopics()).isEmpty();
            assertThatThrownBy(() -> cluster.admin().deleteTopic("orders")).hasMessageContaining("no topic 'orders'");
        }
    }

    @Test
    void aChangeThatTimesOutIsReportedAsPossiblyMade() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
                Lograft cluster = Lograft.connect(new LograftOptions(
                        "127.0.0.1:" + silent.getLocalPort(), Duration.ofMillis(200), Duration.ofSeconds(30)))) {
            assertThatThrownBy(() -> cluster.admin().createTopic(NewTopic.of("orders")))
                    .hasMessageStartingWith("REQUEST_TIMED_OUT")
                    .hasMessageEndingWith("; if this was a change, it may have been made");
        }
    }

    @Test
    @Timeout(20)
    void aPromotionIsRepeatedOnlyWithinItsTimeoutAndGetsTheRestOfIt() {
        List<Long> timeoutsMs = new CopyOnWriteArrayList<>();
        BindableService busy = () -> ServerServiceDefinition.builder(MirrorServiceGrpc.SERVICE_NAME)
                .addMethod(MirrorServiceGrpc.getEndMirrorMethod(), ServerCalls.asyncUnaryCall((request, client) -> {
                    timeoutsMs.add(request.getTimeoutMs());
                    client.onError(GrpcErrors.exception(ErrorCode.BUSY, "scripted"));
                }))
                .build();

        against(
                busy,
                cluster -> assertThatThrownBy(
                                () -> cluster.admin().mirrors().promote("old", List.of(), Duration.ofSeconds(1)))
                        .hasMessageContaining("scripted"));

        assertThat(timeoutsMs).doesNotHaveDuplicates().isSortedAccordingTo(Comparator.reverseOrder());
    }

    /** Serves one method, whose calls get these answers in turn. An {@link ErrorCode} is a refusal. */
    private static <Q, R> BindableService scripted(MethodDescriptor<Q, R> method, Object... answers) {
        Iterator<Object> left = List.of(answers).iterator();
        return () -> ServerServiceDefinition.builder(method.getServiceName())
                .addMethod(method, ServerCalls.asyncUnaryCall((request, client) -> {
                    Object next = left.next();
                    if (next instanceof ErrorCode code) {
                        client.onError(GrpcErrors.exception(code, "scripted"));
                    } else {
                        client.onNext(method.parseResponse(
                                ((Message) next).toByteString().newInput()));
                        client.onCompleted();
                    }
                }))
                .build();
    }

    private static void against(BindableService service, java.util.function.Consumer<Lograft> calls) {
        try (FakeCluster fake = new FakeCluster(1, id -> List.of(service));
                Lograft cluster = Lograft.connect(fake.bootstrap())) {
            calls.accept(cluster);
        }
    }

    /** The refusal counts as success after an unknown outcome, but not after an attempt that has done nothing. */
    private static void assertOnlyADoubtExcuses(
            MethodDescriptor<?, ?> method, Object refusal, java.util.function.Consumer<Lograft> change) {
        against(scripted(method, ErrorCode.OUTCOME_UNKNOWN, refusal, ErrorCode.UNAVAILABLE, refusal), cluster -> {
            change.accept(cluster);
            assertThatThrownBy(() -> change.accept(cluster)).hasMessageContaining("scripted");
        });
    }

    @Test
    void removalsSucceedIfALostAttemptHasMadeThem() {
        assertOnlyADoubtExcuses(
                MirrorServiceGrpc.getAlterMirrorMethod(),
                ErrorCode.UNKNOWN_MIRROR,
                cluster -> cluster.admin().mirrors().delete("old"));
        assertOnlyADoubtExcuses(
                QueueServiceGrpc.getDeleteQueueMethod(),
                ErrorCode.UNKNOWN_GROUP,
                cluster -> cluster.admin().queues().delete("mail"));
        assertOnlyADoubtExcuses(
                BalanceServiceGrpc.getRetireBrokerMethod(),
                ErrorCode.UNKNOWN_BROKER,
                cluster -> cluster.admin().balance().decommissionAndForget(3, 0));
        assertOnlyADoubtExcuses(
                RestoreServiceGrpc.getPurgeTopicMethod(),
                ErrorCode.UNKNOWN_TOPIC,
                cluster -> cluster.admin().restores().purgeTopic("orders", Optional.of(new TopicId(1, 2))));
    }

    @Test
    void anElectionThatALostAttemptHasMadeSucceeds() {
        ElectLeadersResponse.Builder needless = ElectLeadersResponse.newBuilder();
        needless.addResultsBuilder().setFailure(ErrorCodes.failure(ErrorCode.ELECTION_NOT_NEEDED, "scripted"));
        assertOnlyADoubtExcuses(
                AdminServiceGrpc.getElectLeadersMethod(),
                needless.build(),
                cluster -> cluster.admin()
                        .electLeaders("orders", List.of(0), LeaderElection.Type.UNCLEAN)
                        .get(0)
                        .refusal()
                        .ifPresent(refused -> {
                            throw refused;
                        }));
    }

    @Test
    void aBrokenConnectionLeavesADoubtAndARefusedOneDoesNot() {
        CompletableFuture<Integer> firstAsked = new CompletableFuture<>();
        IntFunction<List<BindableService>> registry = id -> List.of(new SchemaServiceGrpc.SchemaServiceImplBase() {
            @Override
            public void deleteSchema(DeleteSchemaRequest request, StreamObserver<DeleteSchemaResponse> client) {
                if (!firstAsked.complete(id)) {
                    client.onError(GrpcErrors.exception(ErrorCode.UNKNOWN_SCHEMA, "it is deleted"));
                }
            }
        });
        try (FakeCluster fake = new FakeCluster(2, registry);
                Lograft cluster = Lograft.connect(fake.bootstrap())) {
            String bootstrap = fake.bootstrap();
            CompletableFuture<Void> killed = firstAsked.thenAcceptAsync(fake::kill);
            assertThat(cluster.admin().schemas().deleteVersion("s", 2, SchemaAdmin.Deletion.SOFT))
                    .isEqualTo(2);
            killed.join();

            try (Lograft later = Lograft.connect(bootstrap)) {
                assertThatThrownBy(() -> later.admin().schemas().deleteVersion("s", 2, SchemaAdmin.Deletion.SOFT))
                        .hasMessageEndingWith("it is deleted");
            }
        }
    }

    @Test
    void aRestoreNamesItsTopicByTheIdInEachAttempt() {
        ByteString id = WireBytes.topicId(new TopicId(1, 2));
        List<ByteString> asked = new CopyOnWriteArrayList<>();
        BindableService restores = new RestoreServiceGrpc.RestoreServiceImplBase() {
            @Override
            public void findDeletedTopic(
                    FindDeletedTopicRequest request, StreamObserver<FindDeletedTopicResponse> client) {
                client.onNext(
                        FindDeletedTopicResponse.newBuilder().setTopicId(id).build());
                client.onCompleted();
            }

            @Override
            public void restoreTopic(RestoreTopicRequest request, StreamObserver<RestoreTopicResponse> client) {
                asked.add(request.getTopicId());
                client.onError(GrpcErrors.exception(
                        asked.size() == 1 ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.TOPIC_ALREADY_EXISTS,
                        "another has the name"));
            }
        };

        against(
                restores,
                cluster -> assertThatThrownBy(() -> cluster.admin().restores().restoreTopic("orders"))
                        .hasMessageContaining("TOPIC_ALREADY_EXISTS"));
        assertThat(asked).containsExactly(id, id);
    }

    @Test
    void aRetriedDeletionSparesANewTopicOfThatName() {
        try (FakeCluster fake = new FakeCluster(1);
                Lograft cluster = Lograft.connect(fake.bootstrap())) {
            fake.createTopic("orders", 1);
            fake.unansweredChanges.set(1);
            fake.afterDeletion = () -> {
                fake.afterDeletion = () -> {};
                fake.createTopic("orders", 2);
            };

            cluster.admin().deleteTopic("orders");

            assertThat(cluster.admin().describeTopic("orders").partitions()).hasSize(2);
        }
    }
}
