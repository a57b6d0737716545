package io.lograft.broker.api.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.gateway.FakeCall;
import io.lograft.broker.remote.restore.RestoreContext;
import io.lograft.broker.remote.restore.TopicRestore;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestoreTopicRequest;
import io.lograft.proto.v1.RestoreTopicResponse;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limit on concurrent restore calls, and who may exchange two topics. */
final class RestoreServiceApiTest {
    private static final TopicId DELETED = new TopicId(1, 1);
    private static final TopicId HOLDER = new TopicId(2, 2);

    private final List<ErrorCode> errors = new ArrayList<>();
    private final StreamObserver<String> client = new StreamObserver<>() {
        @Override
        public void onNext(String response) {}

        @Override
        public void onError(Throwable error) {
            errors.add(GrpcErrors.of(error).code());
        }

        @Override
        public void onCompleted() {}
    };

    @Test
    void aCallThatThrowsReleasesItsPermit() {
        RestoreServiceApi api = new RestoreServiceApi(null, null, null, null);

        for (int call = 0; call <= RestoreServiceApi.CALLS_MAX; call++) {
            api.serve(client, () -> {
                throw new RequestFailedException(ErrorCode.INVALID_REQUEST, "bad name");
            });
        }

        assertThat(errors).hasSize(RestoreServiceApi.CALLS_MAX + 1).containsOnly(ErrorCode.INVALID_REQUEST);
    }

    @ParameterizedTest
    @CsvSource({
        "orders, orders, true",
        "orders, other, false",
        "other, orders, false",
    })
    void anExchangeNeedsPermissionToReadAndDeleteTheName(String readable, String deletable, boolean isExchanged) {
        FuzzedMetadata metadata = new FuzzedMetadata();
        var tiered = new TreeMap<>(Map.of("remote.storage.enable", "true"));
        metadata.submit(new MetadataCommand.CreateTopic(
                DELETED, "orders", 1, 1, tiered, TopicDefaults.STANDARD, 0, false, false));
        metadata.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        metadata.topic(HOLDER, "orders", 1);
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(
                AccessRule.allow("alice", Operation.READ, readable),
                AccessRule.allow("alice", Operation.DELETE, deletable));
        FakeCall<RestoreTopicResponse> call = new FakeCall<>();

        try (EventLoop loop =
                EventLoop.withoutThread("restore", access, () -> {}).allowTasks()) {
            var context = new RestoreContext(metadata::image, metadata::submit, null, loop, () -> 0);
            var api = new RestoreServiceApi(new TopicRestore(context, null), null, null, null);
            var request = RestoreTopicRequest.newBuilder().setName("orders").build();
            GrpcCallerContext.with(Context.current(), access.caller("alice", ""))
                    .run(() -> api.restoreTopic(request, call));
            // One batch finds the deleted topic, and restores it.
            loop.runBatch();
        }

        assertThat(metadata.image().topic("orders").orElseThrow().id()).isEqualTo(isExchanged ? DELETED : HOLDER);
        if (isExchanged) {
            assertThat(call.done).isCompleted();
        } else {
            assertThatThrownBy(() -> call.done.getNow(null)).hasMessageContaining("permission to read and delete it");
        }
    }
}
