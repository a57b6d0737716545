package io.lograft.client.transport.group;

import io.lograft.client.core.group.GroupMemberPort;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.client.core.produce.ProducerIdentity;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.Session;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.CommitInTransactionRequest;
import io.lograft.proto.v1.CommitInTransactionResponse;
import io.lograft.proto.v1.EndTransactionRequest;
import io.lograft.proto.v1.EndTransactionResponse;
import io.lograft.proto.v1.InitTransactionsRequest;
import io.lograft.proto.v1.InitTransactionsResponse;
import io.lograft.proto.v1.TransactionHandle;
import io.lograft.proto.v1.TransactionServiceGrpc;
import io.lograft.wire.ErrorCodes;
import java.util.Map;
import java.util.function.Function;

/**
 * Sends a transactional producer's blocking requests to its transaction coordinator and to group coordinators. Not
 * thread-safe.
 */
public final class TransactionCalls {
    private final Session session;
    private final String transactionalId;
    private final long timeoutMs;
    private final CoordinatorClient coordinator;
    /** The coordinator of the group that was used last; a producer rarely has several. */
    private CoordinatorClient groupCoordinator;

    private String groupId;

    public TransactionCalls(Session session, String transactionalId, long timeoutMs) {
        this.session = session;
        this.transactionalId = transactionalId;
        this.timeoutMs = timeoutMs;
        this.coordinator = CoordinatorClient.ofTransactionalId(session, transactionalId);
    }

    /** Obtains a producer id and epoch. {@code present} is null for a new producer, which fences all earlier ones. */
    public ClientRpcSender.Reply<ProducerIdentity> init(int transactionTimeoutMs, ProducerIdentity present) {
        InitTransactionsRequest.Builder request = InitTransactionsRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .setTimeoutMs(transactionTimeoutMs);
        if (present != null) {
            request.setPresent(handle(present));
        }
        return granted(
                coordinator
                        .callWithRetries(TransactionServiceGrpc.getInitTransactionsMethod(), request.build(), timeoutMs)
                        .join(),
                InitTransactionsResponse::getHandle);
    }

    /** Commits the transaction, and returns the identity for the next one. */
    public ClientRpcSender.Reply<ProducerIdentity> commit(ProducerIdentity identity) {
        return end(identity, true, timeoutMs);
    }

    public ClientRpcSender.Reply<ProducerIdentity> abort(ProducerIdentity identity, long withinMs) {
        return end(identity, false, withinMs);
    }

    private ClientRpcSender.Reply<ProducerIdentity> end(ProducerIdentity identity, boolean isCommit, long withinMs) {
        EndTransactionRequest request = EndTransactionRequest.newBuilder()
                .setHandle(handle(identity))
                .setCommit(isCommit)
                .build();
        return granted(
                coordinator
                        .callWithRetries(TransactionServiceGrpc.getEndTransactionMethod(), request, withinMs)
                        .join(),
                EndTransactionResponse::getNext);
    }

    /** Adds offsets to the transaction. Returns null once all are pending, or else a failure. */
    public Failure commitOffsets(
            ProducerIdentity identity,
            String group,
            GroupMemberPort.Committer committer,
            Map<PartitionId, OffsetCommitEntry> points) {
        if (!group.equals(groupId)) {
            groupId = group;
            groupCoordinator = CoordinatorClient.ofGroup(session, group);
        }
        CommitInTransactionRequest request = CommitInTransactionRequest.newBuilder()
                .setHandle(handle(identity))
                .setCommit(GroupMemberProtoCodec.commit(group, committer, points))
                .build();
        ClientRpcSender.Reply<CommitInTransactionResponse> outcome = groupCoordinator
                .callWithRetries(TransactionServiceGrpc.getCommitInTransactionMethod(), request, timeoutMs)
                .join();
        return outcome.failure() != null
                ? outcome.failure()
                : outcome.response().getResultsList().stream()
                        .filter(result -> result.hasFailure())
                        .map(result -> ErrorCodes.read(result.getFailure()))
                        .findFirst()
                        .orElse(null);
    }

    private TransactionHandle handle(ProducerIdentity identity) {
        return TransactionHandle.newBuilder()
                .setTransactionalId(transactionalId)
                .setProducerId(identity.producerId())
                .setProducerEpoch(identity.epoch())
                .build();
    }

    private static <R> ClientRpcSender.Reply<ProducerIdentity> granted(
            ClientRpcSender.Reply<R> outcome, Function<R, TransactionHandle> handle) {
        return outcome.map(handle.andThen(
                next -> new ProducerIdentity(next.getProducerId(), (short) next.getProducerEpoch(), true)));
    }
}
