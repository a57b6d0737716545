package io.lograft.broker.api.balance;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.balance.BrokerRetirementSteps;
import io.lograft.broker.balance.runtime.BalancerRuntime;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.BalanceServiceGrpc;
import io.lograft.proto.v1.DescribeBalanceRequest;
import io.lograft.proto.v1.DescribeBalanceResponse;
import io.lograft.proto.v1.RebalanceClusterRequest;
import io.lograft.proto.v1.RebalanceClusterResponse;
import io.lograft.proto.v1.ReportDisksRequest;
import io.lograft.proto.v1.ReportDisksResponse;
import io.lograft.proto.v1.RetireBrokerRequest;
import io.lograft.proto.v1.RetireBrokerResponse;
import io.lograft.proto.v1.SetMaintenanceRequest;
import io.lograft.proto.v1.SetMaintenanceResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the gRPC {@code BalanceService}: the status of the controller's automatic replica moves, cluster rebalancing,
 * maintenance windows, and the decommissioning or replacement of brokers. Thread-safe.
 */
public final class BalanceServiceApi extends BalanceServiceGrpc.BalanceServiceImplBase {
    /** The controller may first ask all brokers, and then plan for many partitions. */
    private static final long FORWARD_MS_MAX = 25_000;

    /**
     * The longest maintenance window. It exceeds any planned work, but keeps a typo from disabling healing permanently.
     */
    private static final Duration MAINTENANCE_MAX = Duration.ofDays(30);

    private final ClusterState state;
    private final MetadataCommandSubmitter commands;
    private final BalancerRuntime balancer;
    private final BalancerDiskReporter reports;
    private final PeerCalls peers;

    public BalanceServiceApi(
            ClusterState state,
            MetadataCommandSubmitter commands,
            BalancerRuntime balancer,
            BalancerDiskReporter reports,
            PeerCalls peers) {
        this.state = state;
        this.commands = commands;
        this.balancer = balancer;
        this.reports = reports;
        this.peers = peers;
    }

    @Override
    public void describeBalance(DescribeBalanceRequest request, StreamObserver<DescribeBalanceResponse> client) {
        GrpcUnaryResponder.serve(
                client,
                () -> otherController(request.getIsForwarded())
                        .map(controller -> peers.call(
                                controller,
                                BalanceServiceGrpc.getDescribeBalanceMethod(),
                                request.toBuilder().setIsForwarded(true).build(),
                                FORWARD_MS_MAX))
                        .orElseGet(() -> balancer.status()
                                .thenApply(status -> BalancerResponseEncoder.status(status, request.getTopic()))));
    }

    @Override
    public void rebalanceCluster(RebalanceClusterRequest request, StreamObserver<RebalanceClusterResponse> client) {
        GrpcUnaryResponder.serve(client, () -> {
            checkThrottle(request.getThrottleBytesPerSecond());
            return otherController(request.getIsForwarded())
                    .map(controller -> peers.call(
                            controller,
                            BalanceServiceGrpc.getRebalanceClusterMethod(),
                            request.toBuilder().setIsForwarded(true).build(),
                            FORWARD_MS_MAX))
                    .orElseGet(() -> rebalance(request));
        });
    }

    private CompletableFuture<RebalanceClusterResponse> rebalance(RebalanceClusterRequest request) {
        return balancer.planRebalance(request.getThrottleBytesPerSecond())
                .thenCompose(moves -> balancer.begin(request.getValidateOnly() ? List.of() : moves)
                        .thenCompose(reply -> {
                            if (!reply.isOk()) {
                                throw new RequestFailedException(
                                        ErrorCode.UNSAFE_CHANGE,
                                        "not all moves have begun, because the cluster changed meanwhile: "
                                                + reply.message());
                            }
                            // The caller looks for its moves at any broker next, and this waits until all brokers know
                            // of them.
                            return request.getValidateOnly()
                                    ? CompletableFuture.completedFuture(reply)
                                    : commands.submit(new MetadataCommand.NoOp());
                        })
                        .thenApply(spread -> BalancerResponseEncoder.plan(moves, state.image())));
    }

    /**
     * Returns the controller to forward a call to. A call is forwarded only once, so it cannot loop between brokers
     * that disagree.
     */
    private Optional<BrokerId> otherController(boolean isForwarded) {
        return state.controller().filter(controller -> !isForwarded && !controller.equals(state.self()));
    }

    @Override
    public void setMaintenance(SetMaintenanceRequest request, StreamObserver<SetMaintenanceResponse> client) {
        GrpcUnaryResponder.serve(client, () -> {
            long durationMs = request.getDurationMs();
            if (durationMs < 0 || durationMs > MAINTENANCE_MAX.toMillis()) {
                throw new RequestFailedException(
                        ErrorCode.INVALID_REQUEST,
                        "a maintenance lasts up to " + MAINTENANCE_MAX.toDays() + " days, not " + durationMs + " ms");
            }
            long untilMs = durationMs == 0 ? 0 : System.currentTimeMillis() + durationMs;
            return commands.submit(new MetadataCommand.SetMaintenance(
                            broker(request.getBrokerId()).id(), untilMs))
                    .thenApply(reply -> GrpcUnaryResponder.unlessRefused(
                            reply,
                            SetMaintenanceResponse.newBuilder()
                                    .setUntilMs(untilMs)
                                    .build()));
        });
    }

    @Override
    public void retireBroker(RetireBrokerRequest request, StreamObserver<RetireBrokerResponse> client) {
        GrpcUnaryResponder.serve(client, () -> {
            BrokerImage broker = broker(request.getBrokerId());
            Optional<Retirement> order = request.getCancels() ? Optional.empty() : Optional.of(order(request));
            order.flatMap(wanted -> BrokerRetirementSteps.refusal(broker, wanted, state.voters()))
                    .ifPresent(why -> {
                        throw new RequestFailedException(ErrorCode.UNSAFE_CHANGE, why);
                    });
            return commands.submit(new MetadataCommand.RetireBroker(broker.id(), order))
                    .thenApply(reply ->
                            GrpcUnaryResponder.unlessRefused(reply, RetireBrokerResponse.getDefaultInstance()));
        });
    }

    private Retirement order(RetireBrokerRequest request) {
        checkThrottle(request.getThrottleBytesPerSecond());
        Optional<BrokerId> successor = request.hasSuccessorId()
                ? Optional.of(broker(request.getSuccessorId()).id())
                : Optional.empty();
        return new Retirement(
                successor, request.getForgets() || successor.isPresent(), request.getThrottleBytesPerSecond());
    }

    @Override
    public void reportDisks(ReportDisksRequest request, StreamObserver<ReportDisksResponse> client) {
        GrpcUnaryResponder.serve(
                client,
                reports::localReport,
                failure -> new Failure(
                        ErrorCode.UNAVAILABLE,
                        "broker " + state.self() + " cannot read its log directories now: " + failure));
    }

    private BrokerImage broker(int id) {
        return Optional.of(id)
                .filter(number -> number >= 0)
                .map(BrokerId::new)
                .flatMap(state.image()::broker)
                .orElseThrow(() -> PeerCalls.unknown(id));
    }

    private static void checkThrottle(long bytesPerSecond) {
        if (bytesPerSecond < 0) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST,
                    "a throttle of " + bytesPerSecond + " bytes per second, must not be negative");
        }
    }
}
