package io.lograft.broker.schema.store;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.schema.registry.SchemaIdJump;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import io.lograft.model.Failure;
import io.lograft.model.FutureErrors;
import io.lograft.model.InternalTopic;
import io.lograft.proto.v1.AppendSchemaLogRequest;
import io.lograft.proto.v1.AwaitSchemaTurnRequest;
import io.lograft.proto.v1.ReadSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogResponse;
import io.lograft.proto.v1.SchemaLogServiceGrpc;
import io.lograft.wire.GrpcErrors;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Implements {@link SchemaLog} with gRPC calls to the leader of {@code __schemas}, which may be this broker.
 * Thread-safe.
 *
 * @param barrier brings this broker's metadata up to date before a missing {@code __schemas} topic is taken not to
 *     exist
 */
public record SchemaLogGrpcClient(
        CoordinatorTopic topic,
        Supplier<ClusterImage> image,
        FreshMetadataBarrier barrier,
        MetadataCommandSubmitter controller,
        Function<BrokerId, Optional<? extends Channel>> channels,
        Clock clock)
        implements SchemaLog {
    /** Longer than the leader waits for a commit. */
    private static final long RESPONSE_MS_MAX = SchemaLogLeaderServiceApi.COMMIT_MS_MAX + 1_000;

    private static final Backoff BACKOFF = new Backoff(20, 250);

    static Optional<TopicImage> topicIn(ClusterImage image) {
        return image.topic(InternalTopic.SCHEMAS.topicName())
                .filter(found -> found.internalTopic().isPresent());
    }

    @Override
    public ReadSchemaLogResponse read(ReadSchemaLogRequest request) {
        if (request.getIsConfirmed() && topicIn(image.get()).isEmpty()) {
            try {
                barrier.pass().join();
            } catch (CompletionException failed) {
                throw SchemaRegistryErrorCode.STORE.because("this broker cannot reach the controller: "
                        + FutureErrors.unwrap(failed).getMessage());
            }
        }
        if (topicIn(image.get()).isEmpty()) {
            return ReadSchemaLogResponse.newBuilder()
                    .setNext(request.getFrom())
                    .setIsLast(true)
                    .build();
        }
        return atLeader(leader -> leader.readSchemaLog(request));
    }

    @Override
    public void awaitTurn() {
        topic.createIfAbsent().join().ifPresent(SchemaLogGrpcClient::brokerOf);
        var unused = atLeader(leader -> leader.awaitSchemaTurn(AwaitSchemaTurnRequest.getDefaultInstance()));
    }

    @Override
    public void append(AppendSchemaLogRequest request) {
        var unused = atLeader(leader -> leader.appendSchemaLog(request));
    }

    /** The metadata decide on the floor once, so the ids jump once, however many brokers write and whenever they fail. */
    @Override
    public int idFloor(SchemaRegistryImage registry) {
        int jumpCount = image.get().remote().copyRestore().dueSchemaJumpCount();
        if (jumpCount > 0) {
            RestoreStep step = new RestoreStep.SetSchemaIdFloor(
                    SchemaIdJump.after(registry, jumpCount, clock.wallMs()).floor());
            MetadataCommandReply reply = controller
                    .submit(new MetadataCommand.RestoreFromStorage(step))
                    .join();
            if (!reply.isOk()) {
                throw SchemaRegistryErrorCode.STORE.because(
                        "the ids of lost schemas are not skipped yet: " + reply.message());
            }
        }
        return image.get().remote().copyRestore().schemaIdFloor();
    }

    @Override
    public void backOff(int failureCount) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BACKOFF.delayMs(failureCount)));
    }

    private <R> R atLeader(Function<SchemaLogServiceGrpc.SchemaLogServiceBlockingStub, R> call) {
        BrokerId leader = brokerOf(topic.leaderOf(0));
        Channel channel = channels.apply(leader)
                .orElseThrow(() ->
                        SchemaRegistryErrorCode.STORE.because("the address of broker " + leader + " is not known"));
        try {
            return call.apply(SchemaLogServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(RESPONSE_MS_MAX, TimeUnit.MILLISECONDS));
        } catch (StatusRuntimeException failed) {
            throw SchemaRegistryErrorCode.STORE.because("broker " + leader + ", which leads "
                    + InternalTopic.SCHEMAS.topicName() + ", failed with " + GrpcErrors.of(failed));
        }
    }

    private static BrokerId brokerOf(LeaderLookupResult location) {
        return switch (location) {
            case LeaderLookupResult.Found(BrokerId broker) -> broker;
            case LeaderLookupResult.Missing(Failure failure) ->
                throw (failure.code().isRetriable()
                                ? SchemaRegistryErrorCode.STORE
                                : SchemaRegistryErrorCode.NOT_PERMITTED)
                        .because(failure.message());
        };
    }
}
