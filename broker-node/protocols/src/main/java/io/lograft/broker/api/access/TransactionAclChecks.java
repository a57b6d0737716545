package io.lograft.broker.api.access;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.proto.v1.AbortTransactionResponse;
import io.lograft.proto.v1.AddToTransactionRequest;
import io.lograft.proto.v1.CommitInTransactionRequest;
import io.lograft.proto.v1.DescribeTransactionResponse;
import io.lograft.proto.v1.FindTransactionCoordinatorRequest;
import io.lograft.proto.v1.ListOpenTransactionsResponse;
import io.lograft.proto.v1.ListTransactionsResponse;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.proto.v1.TransactionHandle;
import io.lograft.proto.v1.TransactionStatus;

/**
 * Authorizes the topics and groups in gRPC transaction calls, and filters their responses by the caller's ACLs. These
 * checks add to the one on the transactional id.
 */
final class TransactionAclChecks {
    private TransactionAclChecks() {}

    /** An operator who may abort any transaction must be able to find its coordinator. */
    static void find(AuthorizationContext<?> call, FindTransactionCoordinatorRequest request) {
        if (!call.caller().may(Operation.ALTER, Resource.CLUSTER)) {
            call.require(Operation.DESCRIBE, Resource.transactionalId(request.getTransactionalId()));
        }
    }

    static void add(AuthorizationContext<?> call, AddToTransactionRequest request) {
        request.getPartitionsList()
                .forEach(topic -> PerItemAclChecks.refusal(call, Operation.WRITE, topic.getTopicId())
                        .ifPresent(RequestFailedException::raise));
        request.getGroupIdsList().forEach(group -> call.require(Operation.READ, Resource.group(group)));
    }

    /** One refused offset fails the transaction, so the whole call is refused. */
    static void commit(AuthorizationContext<?> call, CommitInTransactionRequest request) {
        call.require(Operation.READ, Resource.group(request.getCommit().getGroupId()));
        request.getCommit()
                .getOffsetsList()
                .forEach(offset -> PerItemAclChecks.refusal(call, Operation.READ, offset.getTopicId())
                        .ifPresent(RequestFailedException::raise));
    }

    static void transact(AuthorizationContext<?> call, TransactRequest request) {
        request.getRecordsList().stream()
                .map(PublishOneRequest::getTopic)
                .distinct()
                .forEach(topic -> call.require(Operation.WRITE, Resource.topic(topic)));
        if (request.getCommitsCount() > 0) {
            call.require(Operation.READ, Resource.group(request.getGroup()));
        }
        request.getCommitsList().forEach(commit -> call.require(Operation.READ, Resource.topic(commit.getTopic())));
    }

    static DescribeTransactionResponse described(Caller caller, DescribeTransactionResponse all) {
        return all.toBuilder()
                .setTransaction(visible(caller, all.getTransaction()))
                .build();
    }

    static AbortTransactionResponse aborted(Caller caller, AbortTransactionResponse all) {
        return all.toBuilder()
                .setTransaction(visible(caller, all.getTransaction()))
                .build();
    }

    static ListTransactionsResponse listed(Caller caller, ListTransactionsResponse all) {
        return ListTransactionsResponse.newBuilder()
                .addAllTransactions(all.getTransactionsList().stream()
                        .filter(status -> maySee(caller, status.getHandle()))
                        .map(status -> visible(caller, status))
                        .toList())
                .build();
    }

    static ListOpenTransactionsResponse open(Caller caller, ListOpenTransactionsResponse all) {
        ListOpenTransactionsResponse.Builder shown = all.toBuilder();
        shown.getTransactionsBuilderList().stream()
                .filter(open -> !maySee(caller, open.getHandle()))
                .forEach(open -> open.getHandleBuilder().clearTransactionalId());
        return shown.build();
    }

    private static boolean maySee(Caller caller, TransactionHandle handle) {
        return caller.may(Operation.DESCRIBE, Resource.transactionalId(handle.getTransactionalId()));
    }

    private static TransactionStatus visible(Caller caller, TransactionStatus all) {
        return all.toBuilder()
                .clearPartitions()
                .addAllPartitions(ResponseAclFilters.partitions(caller, all.getPartitionsList()))
                .clearGroupIds()
                .addAllGroupIds(all.getGroupIdsList().stream()
                        .filter(caller::maySeeGroup)
                        .toList())
                .build();
    }
}
