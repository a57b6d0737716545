package io.lograft.broker.api.storage;

import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.service.LogDirectoryAdminOperations;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DescribeLogDirectoriesRequest;
import io.lograft.proto.v1.DescribeLogDirectoriesResponse;
import io.lograft.proto.v1.LogDirectory;
import io.lograft.proto.v1.LogDirectoryServiceGrpc;
import io.lograft.proto.v1.LogDirectoryState;
import io.lograft.proto.v1.MoveReplicaRequest;
import io.lograft.proto.v1.MoveReplicaResponse;
import io.lograft.proto.v1.ReplicaMove;
import io.lograft.proto.v1.ReplicaMoveState;
import java.util.List;
import java.util.Optional;

/** Describes the brokers' log directories, and moves replicas between them. Safe for use by several threads. */
public final class LogDirectoryServiceApi extends LogDirectoryServiceGrpc.LogDirectoryServiceImplBase {
    private static final long RELAY_MS_MAX = 10_000;

    private final BrokerId self;
    private final LogDirectoryAdminOperations local;
    private final PeerCalls peers;

    /** Creates a service that serves requests about this broker, and forwards the others. */
    public LogDirectoryServiceApi(BrokerId self, LogDirectoryAdminOperations local, PeerCalls peers) {
        this.self = self;
        this.local = local;
        this.peers = peers;
    }

    @Override
    public void describeLogDirectories(
            DescribeLogDirectoriesRequest request, StreamObserver<DescribeLogDirectoriesResponse> client) {
        if (request.getBrokerId() == self.value()) {
            GrpcUnaryResponder.respondLater(
                    client,
                    local.directories().thenApply(this::response),
                    failure -> unavailable("its log directories", failure));
        } else {
            relay(request.getBrokerId(), LogDirectoryServiceGrpc.getDescribeLogDirectoriesMethod(), request, client);
        }
    }

    @Override
    public void moveReplica(MoveReplicaRequest request, StreamObserver<MoveReplicaResponse> client) {
        if (request.getBrokerId() != self.value()) {
            relay(request.getBrokerId(), LogDirectoryServiceGrpc.getMoveReplicaMethod(), request, client);
            return;
        }
        if (request.getTopic().isEmpty() || request.getPartition() < 0) {
            GrpcUnaryResponder.refuse(
                    client,
                    ErrorCode.INVALID_REQUEST,
                    "topic '" + request.getTopic() + "' and partition " + request.getPartition() + " name no replica");
            return;
        }
        TopicPartition partition = new TopicPartition(request.getTopic(), request.getPartition());
        GrpcUnaryResponder.respondLater(
                client,
                local.move(partition, request.getDirectory())
                        .thenApply(reply ->
                                GrpcUnaryResponder.unlessRefused(reply, MoveReplicaResponse.getDefaultInstance())),
                failure -> unavailable("the move of " + partition, failure));
    }

    /** The failure is retriable: a broker that stops, or whose directory fails, may be able to answer later. */
    private Failure unavailable(String about, Throwable failure) {
        return new Failure(
                ErrorCode.UNAVAILABLE, "broker " + self + " cannot answer about " + about + " now: " + failure);
    }

    private <Q, R> void relay(int id, MethodDescriptor<Q, R> method, Q request, StreamObserver<R> client) {
        if (id < 0) {
            client.onError(PeerCalls.unknown(id));
        } else {
            GrpcUnaryResponder.respondLater(client, peers.call(new BrokerId(id), method, request, RELAY_MS_MAX));
        }
    }

    private DescribeLogDirectoriesResponse response(List<LogDirectoryAdminOperations.Directory> directories) {
        DescribeLogDirectoriesResponse.Builder response = DescribeLogDirectoriesResponse.newBuilder();
        for (LogDirectoryAdminOperations.Directory directory : directories) {
            response.addDirectories(LogDirectory.newBuilder()
                    .setPath(directory.path())
                    .setDirectoryId(directory.id())
                    .setState(state(directory.state()))
                    .setSizeBytes(directory.sizeBytes())
                    .setReplicaCount(directory.replicaBytes().size())
                    .setUsableBytes(directory.usableBytes())
                    .setTotalBytes(directory.totalBytes()));
        }
        local.moves().forEach(move -> response.addMoves(move(move)));
        return response.build();
    }

    private static ReplicaMove.Builder move(LogDirectoryAdminOperations.Move move) {
        ReplicaMove.Builder message = ReplicaMove.newBuilder()
                .setTopic(move.partition().topic())
                .setPartition(move.partition().partition())
                .setFrom(move.from())
                .setTo(move.to())
                .setState(state(move.state()))
                .setCopiedBytes(move.copiedBytes())
                .setTotalBytes(move.totalBytes());
        Optional<MetadataCommandReply> failure = move.failure();
        failure.ifPresent(reply -> message.setFailure(GrpcItemFailureBuilder.of(reply)));
        return message;
    }

    private static LogDirectoryState state(LogDirectoryAdminOperations.State state) {
        return switch (state) {
            case ONLINE -> LogDirectoryState.LOG_DIRECTORY_STATE_ONLINE;
            case FULL -> LogDirectoryState.LOG_DIRECTORY_STATE_FULL;
            case OFFLINE -> LogDirectoryState.LOG_DIRECTORY_STATE_OFFLINE;
        };
    }

    private static ReplicaMoveState state(LogDirectoryAdminOperations.MoveState state) {
        return switch (state) {
            case WAITING -> ReplicaMoveState.REPLICA_MOVE_STATE_WAITING;
            case COPYING -> ReplicaMoveState.REPLICA_MOVE_STATE_COPYING;
            case DONE -> ReplicaMoveState.REPLICA_MOVE_STATE_DONE;
            case FAILED -> ReplicaMoveState.REPLICA_MOVE_STATE_FAILED;
        };
    }
}
