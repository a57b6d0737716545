package io.lograft.broker.api.queue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.coordinator.CoordinatorLocation;
import io.lograft.broker.group.service.GroupCoordination;
import io.lograft.broker.queue.LetterPlace;
import io.lograft.broker.queue.redrive.RedriveEvent;
import io.lograft.broker.queue.runtime.RedriveGroup;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.CommittedOffset;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import io.lograft.wire.WireBytes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and commits the offsets of the group {@code QUEUE.redrive}, at its coordinator. Safe for use by several threads. */
public record CommittedRedrives(GroupCoordination groups, Function<BrokerId, Optional<? extends Channel>> channels)
        implements RedriveGroup {
    private static final Logger LOG = LoggerFactory.getLogger(CommittedRedrives.class);
    private static final long CALL_MS = 8_000;

    @Override
    public CompletableFuture<RedriveEvent> offsets(String queue) {
        return ask(
                        queue,
                        GroupServiceGrpc.getFetchOffsetsMethod(),
                        FetchOffsetsRequest.newBuilder()
                                .setGroupId(groupOf(queue))
                                .build(),
                        answer -> new RedriveEvent.Positions(
                                Map.of(),
                                answer.getOffsetsList().stream()
                                        .collect(Collectors.toMap(
                                                offset -> new PartitionId(
                                                        WireBytes.topicId(offset.getTopicId()), offset.getPartition()),
                                                offset -> new RedriveEvent.GroupOffset(
                                                        offset.getOffset(),
                                                        offset.getMetadata()
                                                                .equals(RedriveEvent.GroupOffset.COPY_TEXT))))))
                .thenApply(event -> unlessUnusable(queue, event, new RedriveEvent.Positions(Map.of(), Map.of())));
    }

    @Override
    public CompletableFuture<RedriveEvent> commit(String queue, PartitionId letters, LetterPlace next) {
        CommitOffsetsRequest.Builder commit =
                CommitOffsetsRequest.newBuilder().setGroupId(groupOf(queue)).setGenerationId(-1);
        commit.addOffsetsBuilder()
                .setTopicId(WireBytes.topicId(letters.topic()))
                .setPartition(letters.partition())
                .setOffset(next.offset())
                .setLeaderEpoch(next.epoch())
                .setMetadata(RedriveEvent.GroupOffset.COPY_TEXT);
        return ask(
                        queue,
                        GroupServiceGrpc.getCommitOffsetsMethod(),
                        commit.build(),
                        answer -> answer.getResultsList().stream()
                                .filter(CommittedOffset::hasFailure)
                                .<RedriveEvent>map(result -> new RedriveEvent.Failed(
                                        ErrorCodes.fromProto(result.getFailure().getCode()),
                                        result.getFailure().getMessage()))
                                .findFirst()
                                .orElse(new RedriveEvent.Stored()))
                .thenApply(event -> unlessUnusable(queue, event, new RedriveEvent.Stored()));
    }

    private static String groupOf(String queue) {
        return queue + ".redrive";
    }

    /** The name may be too long, or belong to another queue. No client can keep a position in such a group either. */
    private static RedriveEvent unlessUnusable(String queue, RedriveEvent event, RedriveEvent instead) {
        if (event instanceof RedriveEvent.Failed failed
                && !failed.code().isRetriable()
                && failed.code() != ErrorCode.INTERNAL) {
            LOG.info(
                    "the redrive of queue '{}' goes on without the group '{}': {}",
                    queue,
                    groupOf(queue),
                    failed.message());
            return instead;
        }
        return event;
    }

    private <Q, R> CompletableFuture<RedriveEvent> ask(
            String queue, MethodDescriptor<Q, R> method, Q request, Function<R, RedriveEvent> reading) {
        return groups.find(groupOf(queue)).thenCompose(location -> switch (location) {
            case CoordinatorLocation.Missing missing ->
                CompletableFuture.<RedriveEvent>completedFuture(
                        new RedriveEvent.Failed(missing.code(), missing.message()));
            case CoordinatorLocation.Found found ->
                channels.apply(found.broker())
                        .map(channel -> call(channel, method, request, reading))
                        .orElseGet(() -> CompletableFuture.completedFuture(new RedriveEvent.Failed(
                                ErrorCode.UNAVAILABLE, "broker " + found.broker() + " is not known here")));
        });
    }

    private static <Q, R> CompletableFuture<RedriveEvent> call(
            Channel channel, MethodDescriptor<Q, R> method, Q request, Function<R, RedriveEvent> reading) {
        CompletableFuture<RedriveEvent> event = new CompletableFuture<>();
        // The call is the broker's own, and must not end with the client's call on whose thread it may begin.
        Context.ROOT.run(() -> ClientCalls.asyncUnaryCall(
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(CALL_MS, TimeUnit.MILLISECONDS)),
                request,
                new StreamObserver<R>() {
                    @Override
                    public void onNext(R answer) {
                        event.complete(reading.apply(answer));
                    }

                    @Override
                    public void onError(Throwable failure) {
                        RemoteError error = GrpcErrors.of(failure);
                        event.complete(new RedriveEvent.Failed(error.code(), error.message()));
                    }

                    @Override
                    public void onCompleted() {
                        event.complete(
                                new RedriveEvent.Failed(ErrorCode.UNAVAILABLE, "the coordinator did not answer"));
                    }
                }));
        return event;
    }
}
