package io.lograft.broker.api.transaction;

import io.grpc.stub.StreamObserver;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.api.BrokerClusterView;
import io.lograft.broker.api.group.GroupRequestDecoder;
import io.lograft.broker.api.group.GroupResponseEncoder;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.broker.transaction.TransactionListFilter;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AbortTransactionRequest;
import io.lograft.proto.v1.AbortTransactionResponse;
import io.lograft.proto.v1.AddToTransactionRequest;
import io.lograft.proto.v1.AddToTransactionResponse;
import io.lograft.proto.v1.CommitInTransactionRequest;
import io.lograft.proto.v1.CommitInTransactionResponse;
import io.lograft.proto.v1.DescribeTransactionRequest;
import io.lograft.proto.v1.DescribeTransactionResponse;
import io.lograft.proto.v1.EndTransactionRequest;
import io.lograft.proto.v1.EndTransactionResponse;
import io.lograft.proto.v1.FindTransactionCoordinatorRequest;
import io.lograft.proto.v1.FindTransactionCoordinatorResponse;
import io.lograft.proto.v1.InitTransactionsRequest;
import io.lograft.proto.v1.InitTransactionsResponse;
import io.lograft.proto.v1.ListOpenTransactionsRequest;
import io.lograft.proto.v1.ListOpenTransactionsResponse;
import io.lograft.proto.v1.ListTransactionsRequest;
import io.lograft.proto.v1.ListTransactionsResponse;
import io.lograft.proto.v1.TransactionHandle;
import io.lograft.proto.v1.TransactionServiceGrpc;
import io.lograft.proto.v1.TransactionStatus;
import io.lograft.record.TransactionMarker;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the gRPC {@code TransactionService} to transactional producers and operators. Thread-safe. */
public final class TransactionServiceApi extends TransactionServiceGrpc.TransactionServiceImplBase {
    private final TransactionCoordinatorService transactions;
    private final LocalReplicaDescriber replicas;
    private final ClusterState state;
    private final BrokerClusterView cluster;

    public TransactionServiceApi(
            TransactionCoordinatorService transactions,
            LocalReplicaDescriber replicas,
            ClusterState state,
            BrokerClusterView cluster) {
        this.transactions = transactions;
        this.replicas = replicas;
        this.state = state;
        this.cluster = cluster;
    }

    @Override
    public void findTransactionCoordinator(
            FindTransactionCoordinatorRequest request, StreamObserver<FindTransactionCoordinatorResponse> client) {
        serve(
                client,
                () -> transactions.find(request.getTransactionalId()),
                coordinator -> FindTransactionCoordinatorResponse.newBuilder()
                        .setCoordinator(cluster.coordinatorAt(coordinator))
                        .build());
    }

    @Override
    public void initTransactions(InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> client) {
        String id = request.getTransactionalId();
        Optional<TransactionHandle> present =
                request.hasPresent() ? Optional.of(request.getPresent()) : Optional.empty();
        serve(
                client,
                () -> transactions.init(id, request.getTimeoutMs(), present.map(TransactionGrpcConverter::producer)),
                reply -> InitTransactionsResponse.newBuilder()
                        .setHandle(granted(id, reply))
                        .build());
    }

    @Override
    public void addToTransaction(AddToTransactionRequest request, StreamObserver<AddToTransactionResponse> client) {
        TransactionHandle handle = request.getHandle();
        serve(
                client,
                () -> transactions.add(
                        handle.getTransactionalId(),
                        TransactionGrpcConverter.producer(handle),
                        existing(TransactionGrpcConverter.participants(request)),
                        TransactionRequest.NO_CONNECTION),
                reply -> AddToTransactionResponse.getDefaultInstance());
    }

    private List<TransactionParticipant> existing(List<TransactionParticipant> participants) {
        for (TransactionParticipant participant : participants) {
            if (participant instanceof TransactionParticipant.Partition(PartitionId id)
                    && state.image()
                            .topic(id.topic())
                            .filter(topic -> id.partition() < topic.partitions().size())
                            .isEmpty()) {
                throw GrpcErrors.exception(ErrorCode.UNKNOWN_PARTITION, "there is no " + participant);
            }
        }
        return participants;
    }

    @Override
    public void commitInTransaction(
            CommitInTransactionRequest request, StreamObserver<CommitInTransactionResponse> client) {
        TransactionHandle handle = request.getHandle();
        serve(
                client,
                () -> transactions.commitOffsets(
                        handle.getTransactionalId(),
                        TransactionGrpcConverter.producer(handle),
                        TransactionProtocolVersion.V2,
                        GroupRequestDecoder.of(request.getCommit())),
                reply -> CommitInTransactionResponse.newBuilder()
                        .addAllResults(
                                GroupResponseEncoder.committed(GroupRequestDecoder.of(request.getCommit()), reply)
                                        .getResultsList())
                        .build());
    }

    @Override
    public void endTransaction(EndTransactionRequest request, StreamObserver<EndTransactionResponse> client) {
        String id = request.getHandle().getTransactionalId();
        TransactionMarker.Outcome outcome =
                request.getCommit() ? TransactionMarker.Outcome.COMMIT : TransactionMarker.Outcome.ABORT;
        serve(
                client,
                () -> transactions.end(
                        id,
                        TransactionGrpcConverter.producer(request.getHandle()),
                        outcome,
                        TransactionProtocolVersion.V2,
                        TransactionRequest.NO_CONNECTION),
                reply -> EndTransactionResponse.newBuilder()
                        .setNext(granted(id, reply))
                        .build());
    }

    @Override
    public void describeTransaction(
            DescribeTransactionRequest request, StreamObserver<DescribeTransactionResponse> client) {
        serve(
                client,
                () -> transactions.describe(request.getTransactionalId()),
                reply -> DescribeTransactionResponse.newBuilder()
                        .setTransaction(described(reply))
                        .build());
    }

    @Override
    public void abortTransaction(AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> client) {
        serve(
                client,
                () -> transactions.abort(request.getTransactionalId()),
                reply -> AbortTransactionResponse.newBuilder()
                        .setTransaction(described(reply))
                        .build());
    }

    @Override
    public void listTransactions(ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> client) {
        Optional<Caller> caller = GrpcCallerContext.current();
        String user = caller.map(who -> who.identity().name()).orElse("");
        // Ids that the caller may not see must not count towards the limit of a listing.
        TransactionListFilter search = new TransactionListFilter(
                request.getOpenOnly(),
                Set.of(),
                id -> caller.isEmpty()
                        || caller.get().may(Operation.DESCRIBE, Resource.transactionalId(id.transactionalId())));
        serve(client, () -> transactions.list(user, search), found -> {
            ListTransactionsResponse.Builder response = ListTransactionsResponse.newBuilder();
            found.forEach(one -> response.addTransactions(TransactionGrpcConverter.status(one, state.self())));
            return response.build();
        });
    }

    @Override
    public void listOpenTransactions(
            ListOpenTransactionsRequest request, StreamObserver<ListOpenTransactionsResponse> client) {
        serve(client, () -> transactions.openTransactions(ledHere(request)), found -> {
            ListOpenTransactionsResponse.Builder response = ListOpenTransactionsResponse.newBuilder();
            found.forEach(
                    open -> response.addTransactions(TransactionGrpcConverter.open(open, System.currentTimeMillis())));
            return response.build();
        });
    }

    private PartitionId ledHere(ListOpenTransactionsRequest request) {
        PartitionId id = new PartitionId(WireBytes.topicId(request.getTopicId()), request.getPartition());
        if (replicas.leader(id).isEmpty()) {
            throw GrpcErrors.exception(ErrorCode.NOT_LEADER, "this broker does not lead partition " + id);
        }
        return id;
    }

    private static TransactionHandle granted(String id, TransactionReply reply) {
        return TransactionGrpcConverter.handle(id, ((TransactionReply.Granted) reply).producer());
    }

    private TransactionStatus described(TransactionReply reply) {
        return TransactionGrpcConverter.status(((TransactionReply.Described) reply).transaction(), state.self());
    }

    /**
     * Responds when the work is done. The client may have cancelled by then. Both functions reject a request by
     * throwing a status.
     */
    private static <T, R> void serve(
            StreamObserver<R> client, Supplier<CompletableFuture<T>> work, Function<T, R> response) {
        // A listing fails while a coordinator loads its state, or a loop is overloaded.
        GrpcUnaryResponder.serve(
                client,
                () -> work.get().thenApply(TransactionServiceApi::unlessRefused).thenApply(response),
                failure ->
                        new Failure(ErrorCode.COORDINATOR_NOT_AVAILABLE, "this broker cannot answer now: " + failure));
    }

    private static <T> T unlessRefused(T reply) {
        return switch (reply) {
            case TransactionReply.Refused refused -> throw GrpcErrors.exception(refused.failure());
            case GroupReply.Refused refused -> throw GrpcErrors.exception(refused.failure());
            default -> reply;
        };
    }
}
