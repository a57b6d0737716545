package io.lograft.client;

import io.grpc.MethodDescriptor;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientRetryPolicy;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.PartitionLeaderRpc;
import io.lograft.client.transport.Session;
import io.lograft.client.transport.group.CoordinatorClient;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.AbortTransactionRequest;
import io.lograft.proto.v1.DescribeGroupsRequest;
import io.lograft.proto.v1.DescribeGroupsResponse;
import io.lograft.proto.v1.DescribeTransactionRequest;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.ListOpenTransactionsRequest;
import io.lograft.proto.v1.ListOpenTransactionsResponse;
import io.lograft.proto.v1.ListTransactionsRequest;
import io.lograft.proto.v1.ListTransactionsResponse;
import io.lograft.proto.v1.TopicPartitions;
import io.lograft.proto.v1.TransactionServiceGrpc;
import io.lograft.proto.v1.TransactionStatus;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WirePartitions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Admin API that lists, describes and aborts transactions.
 *
 * <pre>{@code
 * TransactionAdmin transactions = cluster.admin().transactions();
 * transactions.listOpen().forEach(open -> System.out.println(open.transactionalId() + " " + open.partitions()));
 * transactions.abort("billing-1");
 * }</pre>
 *
 * <p>Thread-safe. All methods block, and throw {@link LograftException}.
 */
public final class TransactionAdmin {
    private final Session session;
    private final long timeoutMs;

    TransactionAdmin(Session session, long timeoutMs) {
        this.session = session;
        this.timeoutMs = timeoutMs;
    }

    /** Returns all transactional ids that you may see, sorted. */
    public List<TransactionDescription> list() {
        return list(ListTransactionsRequest.getDefaultInstance());
    }

    /** Returns the ids whose transaction is open or completing, sorted. */
    public List<TransactionDescription> listOpen() {
        return list(ListTransactionsRequest.newBuilder().setOpenOnly(true).build());
    }

    private List<TransactionDescription> list(ListTransactionsRequest request) {
        Map<String, TransactionDescription> found = new TreeMap<>();
        Map<Integer, ListTransactionsResponse> responses = awaitResponse(session.calls()
                .everyBroker(
                        AdminCalls.idempotent(TransactionServiceGrpc.getListTransactionsMethod(), request), timeoutMs));
        ClientMetadataSnapshot view = view();
        responses
                .values()
                .forEach(response -> response.getTransactionsList()
                        .forEach(status ->
                                found.put(status.getHandle().getTransactionalId(), description(status, view))));
        return List.copyOf(found.values());
    }

    /** Describes a transactional id. Throws with UNKNOWN_TRANSACTIONAL_ID if it does not exist. */
    public TransactionDescription describe(String transactionalId) {
        DescribeTransactionRequest request = DescribeTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .build();
        return description(
                callCoordinator(transactionalId, TransactionServiceGrpc.getDescribeTransactionMethod(), request)
                        .getTransaction(),
                view());
    }

    /**
     * Aborts the open transaction, as its timeout would. Returns its state before the abort, or its current state if a
     * response was lost.
     */
    public TransactionDescription abort(String transactionalId) {
        AbortTransactionRequest request = AbortTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .build();
        var reply = CoordinatorClient.ofTransactionalId(session, transactionalId)
                .callWithRetries(TransactionServiceGrpc.getAbortTransactionMethod(), request, timeoutMs);
        ClientRpcSender.Reply<?> ended = reply.join();
        if (ended.mayBeDone()
                && ended.failure() != null
                && ended.failure().code() == ErrorCode.INVALID_TRANSACTION_STATE) {
            // Its producer may have committed it instead.
            TransactionDescription now = describe(transactionalId);
            if (now.state().endsWith("Abort")) {
                return now;
            }
        }
        return description(awaitResponse(reply).getTransaction(), view());
    }

    /** Returns the open transactions of a partition, oldest first. Queries its leader once, without retries. */
    public List<TransactionDescription.InPartition> openIn(TopicPartition partition) {
        new BlockingOffsetLookup(session, timeoutMs).checkExists(partition);
        PartitionLeaderRpc<ListOpenTransactionsRequest, ListOpenTransactionsResponse, ListOpenTransactionsResponse>
                rpc = new PartitionLeaderRpc<>(
                        TransactionServiceGrpc.getListOpenTransactionsMethod(),
                        (view, requested) -> ListOpenTransactionsRequest.newBuilder()
                                .setTopicId(WireBytes.topicId(
                                        view.topics().get(partition.topic()).id()))
                                .setPartition(partition.partition())
                                .build(),
                        response -> List.of(new ClientRpcSender.Reply<>(response, null)));
        return awaitResponse(session.calls().leadersOfAll(List.of(partition), rpc, ClientRetryPolicy.ONCE, timeoutMs))
                .get(partition)
                .getTransactionsList()
                .stream()
                .map(open -> new TransactionDescription.InPartition(
                        Optional.of(open.getHandle().getTransactionalId()).filter(id -> !id.isEmpty()),
                        open.getHandle().getProducerId(),
                        open.getHandle().getProducerEpoch(),
                        open.getFirstOffset(),
                        Duration.ofMillis(open.getAgeMs())))
                .toList();
    }

    /**
     * Returns the transactions that have offsets pending in a group. {@link #listOpen} maps their producer ids to
     * transactional ids.
     */
    public List<TransactionDescription.InGroup> pendingIn(String groupId) {
        ClientRpcSender.Request<DescribeGroupsRequest, DescribeGroupsResponse> rpc = new ClientRpcSender.Request<>(
                GroupServiceGrpc.getDescribeGroupsMethod(),
                DescribeGroupsRequest.newBuilder().addGroupIds(groupId).build(),
                response -> response.getGroups(0).hasFailure()
                        ? ErrorCodes.read(response.getGroups(0).getFailure())
                        : null);
        ClientMetadataSnapshot view = view();
        return awaitResponse(CoordinatorClient.ofGroup(session, groupId).callAsAdmin(rpc, timeoutMs))
                .getGroups(0)
                .getPendingList()
                .stream()
                .map(pending -> new TransactionDescription.InGroup(
                        pending.getProducerId(),
                        pending.getProducerEpoch(),
                        Instant.ofEpochMilli(pending.getSinceMs()),
                        named(pending.getPartitionsList(), view)))
                .toList();
    }

    private <Q, R> R callCoordinator(String transactionalId, MethodDescriptor<Q, R> method, Q request) {
        return awaitResponse(CoordinatorClient.ofTransactionalId(session, transactionalId)
                .callWithRetries(method, request, timeoutMs));
    }

    private ClientMetadataSnapshot view() {
        return awaitResponse(session.metadata().await(view -> !view.isEmpty(), timeoutMs));
    }

    private static <R> R awaitResponse(CompletableFuture<ClientRpcSender.Reply<R>> pending) {
        ClientRpcSender.Reply<R> reply = pending.join();
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        return reply.response();
    }

    private static TransactionDescription description(TransactionStatus status, ClientMetadataSnapshot view) {
        return new TransactionDescription(
                status.getHandle().getTransactionalId(),
                status.getState(),
                status.getHandle().getProducerId(),
                status.getHandle().getProducerEpoch(),
                status.getCoordinatorId(),
                Duration.ofMillis(status.getTimeoutMs()),
                status.getStartedAtMs() < 0
                        ? Optional.empty()
                        : Optional.of(Instant.ofEpochMilli(status.getStartedAtMs())),
                Instant.ofEpochMilli(status.getUpdatedAtMs()),
                named(status.getPartitionsList(), view),
                status.getGroupIdsList());
    }

    /** Leaves out the partitions of deleted topics. */
    private static List<TopicPartition> named(List<TopicPartitions> partitions, ClientMetadataSnapshot view) {
        return WirePartitions.of(partitions).stream()
                .flatMap(id ->
                        view.topic(id.topic()).map(topic -> new TopicPartition(topic.name(), id.partition())).stream())
                .sorted()
                .toList();
    }
}
