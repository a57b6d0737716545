package io.lograft.broker.api.restore;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.lograft.access.AccessEntry;
import io.lograft.access.BlockedUser;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.remote.restore.ClusterRestore;
import io.lograft.broker.remote.restore.RestoreFailures;
import io.lograft.broker.remote.restore.TopicRestore;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.DescribeRestoreRequest;
import io.lograft.proto.v1.DescribeRestoreResponse;
import io.lograft.proto.v1.FindDeletedTopicRequest;
import io.lograft.proto.v1.FindDeletedTopicResponse;
import io.lograft.proto.v1.PurgeTopicRequest;
import io.lograft.proto.v1.PurgeTopicResponse;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import io.lograft.proto.v1.RestoreServiceGrpc;
import io.lograft.proto.v1.RestoreTopicRequest;
import io.lograft.proto.v1.RestoreTopicResponse;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the gRPC {@code RestoreService}, which restores topics and clusters from remote storage. Thread-safe. */
public final class RestoreServiceApi extends RestoreServiceGrpc.RestoreServiceImplBase {

    static final int CALLS_MAX = 32;

    private final TopicRestore topics;
    private final ClusterRestore cluster;
    private final UserAclQuotaChangeService access;
    private final MetadataCommandSubmitter deletions;
    private final Semaphore slots = new Semaphore(CALLS_MAX);

    public RestoreServiceApi(
            TopicRestore topics,
            ClusterRestore cluster,
            UserAclQuotaChangeService access,
            MetadataCommandSubmitter deletions) {
        this.topics = topics;
        this.cluster = cluster;
        this.access = access;
        this.deletions = deletions;
    }

    @Override
    public void restoreTopic(RestoreTopicRequest request, StreamObserver<RestoreTopicResponse> client) {
        serveById(client, request.getTopicId(), id -> topics.restore(request.getName(), id, request.getNewName()));
    }

    @Override
    public void findDeletedTopic(FindDeletedTopicRequest request, StreamObserver<FindDeletedTopicResponse> client) {
        serve(
                client,
                () -> topics.find(request.getName())
                        .thenApply(id -> FindDeletedTopicResponse.newBuilder()
                                .setTopicId(WireBytes.topicId(id))
                                .build()));
    }

    @Override
    public void purgeTopic(PurgeTopicRequest request, StreamObserver<PurgeTopicResponse> client) {
        serveById(
                client,
                request.getTopicId(),
                id -> topics.purge(request.getName(), id, deletions)
                        .thenApply(done -> PurgeTopicResponse.getDefaultInstance()));
    }

    private <R> void serveById(
            StreamObserver<R> client, ByteString id, Function<Optional<TopicId>, CompletableFuture<R>> work) {
        if (!id.isEmpty() && id.size() != TopicId.SIZE_BYTES) {
            GrpcUnaryResponder.refuse(client, ErrorCode.INVALID_REQUEST, "a topic id has 16 bytes, not " + id.size());
            return;
        }
        serve(client, () -> work.apply(id.isEmpty() ? Optional.empty() : Optional.of(WireBytes.topicId(id))));
    }

    @Override
    public void restoreCluster(RestoreClusterRequest request, StreamObserver<RestoreClusterResponse> client) {
        Optional<Caller> checked =
                GrpcCallerContext.current().filter(caller -> caller.authorizer().mode() != SecurityMode.OPEN);
        serve(
                client,
                () -> cluster.run(request, entries -> put(checked, entries))
                        .thenApply(report -> checked.isEmpty() && report.getUserCount() + report.getAclCount() > 0
                                ? report.toBuilder()
                                        .addNotes(
                                                "this cluster is open to all: the users and ACLs have no effect until you set security.dir")
                                        .build()
                                : report));
    }

    @Override
    public void describeRestore(DescribeRestoreRequest request, StreamObserver<DescribeRestoreResponse> client) {
        serve(
                client,
                () -> cluster.step()
                        .thenApply(step -> DescribeRestoreResponse.newBuilder()
                                .setStep(step)
                                .build()));
    }

    /**
     * Stores the restored users and ACLs, except an entry that would block the caller. An open cluster stores them too,
     * or its backups would lose them.
     */
    private CompletableFuture<MetadataCommandReply> put(Optional<Caller> checked, List<AccessEntry> entries) {
        if (checked.isEmpty()) {
            return access.controller().submit(new MetadataCommand.AlterAccess(entries, List.of()));
        }
        AccessEntry ownBlock = new BlockedUser(checked.get().identity().name());
        return access.copy(
                checked.get(),
                entries.stream().filter(entry -> !entry.equals(ownBlock)).toList(),
                List.of());
    }

    <R> void serve(StreamObserver<R> client, Supplier<CompletableFuture<R>> work) {
        if (!slots.tryAcquire()) {
            GrpcUnaryResponder.refuse(client, ErrorCode.BUSY, CALLS_MAX + " restores are waiting at this broker");
            return;
        }
        CompletableFuture<R> result;
        try {
            result = work.get();
        } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
        }
        GrpcUnaryResponder.respondLater(
                client,
                result.whenComplete((response, failure) -> slots.release()),
                failure -> RestoreFailures.of(failure)
                        .map(RequestFailedException::refusal)
                        .orElseGet(() -> GrpcUnaryResponder.unexpected(failure)));
    }
}
