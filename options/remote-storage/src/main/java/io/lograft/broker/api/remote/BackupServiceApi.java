package io.lograft.broker.api.remote;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.remote.backup.RestorePointQueryHandler;
import io.lograft.broker.remote.backup.RestorePointWriter;
import io.lograft.broker.remote.backup.RestorePointWriter.PointOutcome;
import io.lograft.broker.remote.point.RestorePointBlockedReason;
import io.lograft.broker.remote.point.RestorePointBuilder;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.BackupServiceGrpc;
import io.lograft.proto.v1.ReadPointPartsRequest;
import io.lograft.proto.v1.ReadPointPartsResponse;
import io.lograft.proto.v1.TakeRestorePointRequest;
import io.lograft.proto.v1.TakeRestorePointResponse;
import io.lograft.wire.GrpcErrors;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the gRPC {@code BackupService}. It handles the {@code cluster backup} command, and queries from the broker
 * that saves restore points (the backed-up positions of all groups and queues). Thread-safe.
 */
public final class BackupServiceApi extends BackupServiceGrpc.BackupServiceImplBase {
    private static final long TIMEOUT_MS_MAX = 3_600_000;

    private final BrokerId self;
    private final RestorePointQueryHandler parts;
    private final Optional<RestorePointWriter> points;
    private final PeerCalls peers;

    /** {@code points} is empty if this broker has no store. */
    public BackupServiceApi(
            BrokerId self, RestorePointQueryHandler parts, Optional<RestorePointWriter> points, PeerCalls peers) {
        this.self = self;
        this.parts = parts;
        this.points = points;
        this.peers = peers;
    }

    @Override
    public void readPointParts(ReadPointPartsRequest request, StreamObserver<ReadPointPartsResponse> client) {
        GrpcUnaryResponder.serve(
                client,
                () -> parts.handle(RestorePointPeerClient.decodeQueries(request))
                        .thenApply(RestorePointPeerClient::response));
    }

    @Override
    public void takeRestorePoint(TakeRestorePointRequest request, StreamObserver<TakeRestorePointResponse> client) {
        GrpcUnaryResponder.serve(client, () -> take(request));
    }

    private CompletableFuture<TakeRestorePointResponse> take(TakeRestorePointRequest request) {
        long timeoutMs = request.getTimeoutMs();
        if (timeoutMs <= 0 || timeoutMs > TIMEOUT_MS_MAX) {
            throw GrpcErrors.exception(
                    ErrorCode.INVALID_REQUEST, "the timeout must be from 1 ms to an hour, not " + timeoutMs + " ms");
        }
        ClusterImage image = parts.image().get();
        BrokerId writer =
                image.taskOwner().orElseThrow(() -> GrpcErrors.exception(ErrorCode.UNAVAILABLE, "no broker is live"));
        if (!writer.equals(self) && !request.getIsForwarded()) {
            return peers.call(
                    writer,
                    BackupServiceGrpc.getTakeRestorePointMethod(),
                    request.toBuilder().setIsForwarded(true).build(),
                    timeoutMs + PeerCalls.DEFAULT_TIMEOUT_MS);
        }
        return points.orElseThrow(() -> GrpcErrors.exception(
                        ErrorCode.INVALID_CONFIG,
                        "broker " + self + " has no remote.storage.url, so there is nowhere to back up to"))
                .takeNow(timeoutMs)
                .thenApply(this::response);
    }

    private TakeRestorePointResponse response(PointOutcome outcome) {
        TakeRestorePointResponse.Builder response = TakeRestorePointResponse.newBuilder();
        switch (outcome) {
            case PointOutcome.Declined(Failure failure) -> throw GrpcErrors.exception(failure);
            case PointOutcome.Late(RestorePointBlockedReason obstacle) -> response.setObstacle(obstacle.text());
            case PointOutcome.Saved(int groupCount, int queueCount, long timeMs) ->
                response.setTimeMs(timeMs)
                        .setGroupCount(groupCount)
                        .setQueueCount(queueCount)
                        .addAllTopicsWithoutUploads(parts.image().get().topics().stream()
                                .filter(topic -> !topic.internal() && !RestorePointBuilder.uploads(topic))
                                .map(TopicImage::name)
                                .sorted()
                                .toList());
        }
        return response.build();
    }
}
