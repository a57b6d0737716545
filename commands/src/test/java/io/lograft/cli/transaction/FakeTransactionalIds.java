package io.lograft.cli.transaction;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.lograft.client.fake.FakeCluster;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AbortTransactionRequest;
import io.lograft.proto.v1.AbortTransactionResponse;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.DescribeTransactionRequest;
import io.lograft.proto.v1.DescribeTransactionResponse;
import io.lograft.proto.v1.FindTransactionCoordinatorRequest;
import io.lograft.proto.v1.FindTransactionCoordinatorResponse;
import io.lograft.proto.v1.ListTransactionsRequest;
import io.lograft.proto.v1.ListTransactionsResponse;
import io.lograft.proto.v1.TransactionHandle;
import io.lograft.proto.v1.TransactionServiceGrpc;
import io.lograft.proto.v1.TransactionStatus;
import io.lograft.wire.GrpcErrors;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/** What the only broker of a {@link FakeCluster} tells operators about transactional ids. */
public final class FakeTransactionalIds extends TransactionServiceGrpc.TransactionServiceImplBase {
    private final Map<String, TransactionStatus> ids = new ConcurrentSkipListMap<>();
    private volatile FakeCluster cluster;

    public FakeCluster cluster() {
        cluster = new FakeCluster(1, broker -> List.<BindableService>of(this));
        return cluster;
    }

    /** Adds an id whose transaction has offsets in the group billing; with a start of -1, an idle id. */
    public FakeTransactionalIds with(String id, long startedAtMs) {
        ids.put(
                id,
                TransactionStatus.newBuilder()
                        .setHandle(TransactionHandle.newBuilder()
                                .setTransactionalId(id)
                                .setProducerId((1L << 61) + 1))
                        .setState(startedAtMs < 0 ? "CompleteAbort" : "Ongoing")
                        .setTimeoutMs(60_000)
                        .setStartedAtMs(startedAtMs)
                        .setCoordinatorId(1)
                        .addAllGroupIds(startedAtMs < 0 ? List.of() : List.of("billing"))
                        .build());
        return this;
    }

    @Override
    public void findTransactionCoordinator(
            FindTransactionCoordinatorRequest request, StreamObserver<FindTransactionCoordinatorResponse> out) {
        String[] address = cluster.bootstrap().split(":", -1);
        out.onNext(FindTransactionCoordinatorResponse.newBuilder()
                .setCoordinator(BrokerEndpoint.newBuilder()
                        .setBrokerId(1)
                        .setHost(address[0])
                        .setPort(Integer.parseInt(address[1])))
                .build());
        out.onCompleted();
    }

    @Override
    public void listTransactions(ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> out) {
        out.onNext(ListTransactionsResponse.newBuilder()
                .addAllTransactions(ids.values().stream()
                        .filter(status -> !request.getOpenOnly() || status.getStartedAtMs() >= 0)
                        .toList())
                .build());
        out.onCompleted();
    }

    @Override
    public void describeTransaction(
            DescribeTransactionRequest request, StreamObserver<DescribeTransactionResponse> out) {
        answer(
                request.getTransactionalId(),
                out,
                status -> DescribeTransactionResponse.newBuilder()
                        .setTransaction(status)
                        .build());
    }

    @Override
    public void abortTransaction(AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> out) {
        answer(request.getTransactionalId(), out, status -> {
            with(request.getTransactionalId(), -1);
            return AbortTransactionResponse.newBuilder().setTransaction(status).build();
        });
    }

    private <R> void answer(String id, StreamObserver<R> out, Function<TransactionStatus, R> response) {
        if (ids.containsKey(id)) {
            out.onNext(response.apply(ids.get(id)));
            out.onCompleted();
        } else {
            out.onError(GrpcErrors.exception(ErrorCode.UNKNOWN_TRANSACTIONAL_ID, "no id '" + id + "'"));
        }
    }
}
