package io.lograft.broker.app;

import io.grpc.BindableService;
import io.lograft.broker.api.balance.BalanceServiceApi;
import io.lograft.broker.api.balance.BalancerDiskReporter;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.balance.BalanceEffect;
import io.lograft.broker.balance.BalanceSettings;
import io.lograft.broker.balance.BalanceStatus;
import io.lograft.broker.balance.BrokerLoadReport;
import io.lograft.broker.balance.runtime.BalancerPort;
import io.lograft.broker.balance.runtime.BalancerRuntime;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.BalanceServiceGrpc;
import io.lograft.proto.v1.ChangeVotersRequest;
import io.lograft.proto.v1.LogDirectoryServiceGrpc;
import io.lograft.proto.v1.MoveReplicaRequest;
import io.lograft.proto.v1.ReportDisksRequest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;

/**
 * Creates the controller's replica balancer, and connects it to the broker's metadata quorum, peers, metrics and gRPC
 * services.
 */
final class BalancerWiring implements BalancerPort {
    private static final int VOTER_CHANGE_MS = 60_000;

    private final GrpcServiceFactory.Parts parts;
    private final BalancerRuntime runtime;

    BalancerWiring(GrpcServiceFactory.Parts parts, EventLoop loop) {
        this.parts = parts;
        this.runtime = new BalancerRuntime(loop, this);
    }

    void addTo(BrokerLifecycle lifecycle, LocalReplicaDescriber replicas, BrokerMetrics metrics) {
        lifecycle.addService(service(replicas));
        lifecycle.onStart(() -> start(metrics));
    }

    private void start(BrokerMetrics metrics) {
        Map<Metric, ToDoubleFunction<BalanceStatus>> gauges = Map.of(
                Metric.BALANCE_MOVES, status -> (double) status.inProgress().count(),
                Metric.BALANCE_BYTES_LEFT,
                        status -> status.inProgress()
                                .mapToDouble(BalanceStatus.Move::bytesLeft)
                                .sum(),
                Metric.HEALING_BLOCKED, status -> (double) status.blockedCount());
        gauges.forEach((metric, gauge) -> metrics.register(
                metric, () -> runtime.lastStatus().stream().mapToDouble(gauge).sum()));
        runtime.start();
    }

    private BindableService service(LocalReplicaDescriber replicas) {
        return new BalanceServiceApi(
                parts.state(),
                parts.clientCommands(),
                runtime,
                new BalancerDiskReporter(parts.directories(), replicas),
                parts.peers());
    }

    @Override
    public Optional<View> view() {
        return parts.controller()
                .quorum()
                .filter(MetadataQuorum::isController)
                .map(quorum -> new View(
                        quorum.image(),
                        quorum.voters().addresses().stream()
                                .map(VoterAddress::broker)
                                .toList()));
    }

    @Override
    public BalanceSettings settings(ClusterImage image) {
        return BalanceSettings.of(parts.settings().atStart().at(image));
    }

    @Override
    public CompletableFuture<BrokerLoadReport> report(BrokerId broker) {
        return parts.peers()
                .call(broker, BalanceServiceGrpc.getReportDisksMethod(), ReportDisksRequest.getDefaultInstance())
                .thenApply(BalancerDiskReporter::read);
    }

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        return parts.controller().submit(command);
    }

    @Override
    public CompletableFuture<?> moveToDisk(BalanceEffect.MoveToDisk move) {
        MoveReplicaRequest request = MoveReplicaRequest.newBuilder()
                .setTopic(move.partition().topic())
                .setPartition(move.partition().partition())
                .setBrokerId(move.broker().value())
                .setDirectory(move.directory().toString())
                .build();
        return parts.peers().call(move.broker(), LogDirectoryServiceGrpc.getMoveReplicaMethod(), request);
    }

    @Override
    public CompletableFuture<?> addVoter(BrokerId broker) {
        return changeVoters(ChangeVotersRequest.newBuilder().setAdd(broker.value()));
    }

    @Override
    public CompletableFuture<?> removeVoter(BrokerId broker) {
        return changeVoters(ChangeVotersRequest.newBuilder().setRemove(broker.value()));
    }

    @Override
    public CompletableFuture<?> moveVote(BrokerId from, BrokerId to) {
        return changeVoters(ChangeVotersRequest.newBuilder().setAdd(to.value()).setInPlaceOf(from.value()));
    }

    /** An earlier controller may have made the change, which then counts as a success. */
    private CompletableFuture<?> changeVoters(ChangeVotersRequest.Builder change) {
        return parts.session().changeVoters(change.setTimeoutMs(VOTER_CHANGE_MS).setIsRepeated(true));
    }
}
