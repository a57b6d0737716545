package io.lograft.broker.api.operations;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.metrics.ReplicaTrafficMeter;
import io.lograft.broker.monitoring.BrokerProcessInfo;
import io.lograft.broker.monitoring.EventLog;
import io.lograft.broker.service.BrokerSettingRemovals;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.DynamicConfigService;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.service.SettingChange;
import io.lograft.broker.service.policy.TopicPolicyGuard;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.SettingValue;
import io.lograft.proto.v1.AlterBrokerSettingsRequest;
import io.lograft.proto.v1.AlterBrokerSettingsResponse;
import io.lograft.proto.v1.BrokerProcess;
import io.lograft.proto.v1.DamagedReplica;
import io.lograft.proto.v1.DescribeLoadRequest;
import io.lograft.proto.v1.DescribeLoadResponse;
import io.lograft.proto.v1.DescribeSettingsRequest;
import io.lograft.proto.v1.DescribeSettingsResponse;
import io.lograft.proto.v1.DescribeTopicSettingsRequest;
import io.lograft.proto.v1.DescribeTopicSettingsResponse;
import io.lograft.proto.v1.GiveUpRangeRequest;
import io.lograft.proto.v1.GiveUpRangeResponse;
import io.lograft.proto.v1.LeaderLoad;
import io.lograft.proto.v1.ListEventsRequest;
import io.lograft.proto.v1.ListEventsResponse;
import io.lograft.proto.v1.ListPolicyViolationsRequest;
import io.lograft.proto.v1.ListPolicyViolationsResponse;
import io.lograft.proto.v1.ListProblemsRequest;
import io.lograft.proto.v1.ListProblemsResponse;
import io.lograft.proto.v1.OperationsServiceGrpc;
import io.lograft.proto.v1.SaveMetadataRequest;
import io.lograft.proto.v1.SaveMetadataResponse;
import io.lograft.proto.v1.UpgradeMetadataRequest;
import io.lograft.proto.v1.UpgradeMetadataResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Serves the gRPC {@code OperationsService}: cluster events, load, broker settings, policy violations, and metadata
 * upgrades and backups. Thread-safe.
 */
public final class OperationsServiceApi extends OperationsServiceGrpc.OperationsServiceImplBase {
    /** The local state from which this broker responds without querying others. */
    public record LocalSources(
            ClusterState state,
            EventLog eventLog,
            EffectiveSettingResolver settings,
            LocalReplicaDescriber replicas,
            TopicPolicyGuard policies,
            Supplier<Map<String, Long>> problemsSinceMs,
            Supplier<List<DamagedReplica>> damage) {}

    private final LocalSources local;
    private final ClusterState state;
    private final MetadataCommandSubmitter controller;
    private final PeerCalls peers;
    private final GiveUpRangeHandler ranges;
    private final Executor worker;
    private final long startedMs = System.currentTimeMillis();

    /** {@code worker} walks over all partitions, which must not hold up a network thread. */
    public OperationsServiceApi(
            LocalSources local,
            MetadataCommandSubmitter controller,
            PeerCalls peers,
            GiveUpRangeHandler ranges,
            Executor worker) {
        this.local = local;
        this.state = local.state();
        this.controller = controller;
        this.peers = peers;
        this.ranges = ranges;
        this.worker = worker;
    }

    @Override
    public void listEvents(ListEventsRequest request, StreamObserver<ListEventsResponse> client) {
        ListEventsResponse.Builder response = ListEventsResponse.newBuilder();
        Predicate<Resource> maySeeSettings = resource -> GrpcCallerContext.current().stream()
                .allMatch(caller -> caller.may(Operation.DESCRIBE_CONFIGS, resource));
        for (EventLog.Entry entry : local.eventLog().from(request.getFromIndex(), maySeeSettings)) {
            response.addEventsBuilder()
                    .setIndex(entry.index())
                    .setTimeMs(entry.timeMs())
                    .setKind(entry.kind())
                    .setText(entry.text());
        }
        GrpcUnaryResponder.respond(client, response.build());
    }

    @Override
    public void listProblems(ListProblemsRequest request, StreamObserver<ListProblemsResponse> client) {
        GrpcUnaryResponder.respond(
                client,
                ListProblemsResponse.newBuilder()
                        .putAllSinceMs(local.problemsSinceMs().get())
                        .build());
    }

    @Override
    public void describeLoad(DescribeLoadRequest request, StreamObserver<DescribeLoadResponse> client) {
        DescribeLoadRequest ownOnly =
                request.toBuilder().setOwnPartitionsOnly(true).build();
        CompletableFuture<DescribeLoadResponse.Builder> all = CompletableFuture.supplyAsync(
                () -> (request.getProcessesOnly() ? DescribeLoadResponse.newBuilder() : localLoad())
                        .addProcesses(localProcess())
                        .addAllDamagedReplicas(local.damage().get()),
                worker);
        for (BrokerImage broker : state.image().brokers().values()) {
            if (!request.getOwnPartitionsOnly()
                    && broker.isLive()
                    && !broker.id().equals(state.self())) {
                CompletableFuture<DescribeLoadResponse> theirs = peers.call(
                                broker.id(), OperationsServiceGrpc.getDescribeLoadMethod(), ownOnly)
                        .exceptionally(silent -> DescribeLoadResponse.newBuilder()
                                .addSilentBrokers(broker.id().value())
                                .build());
                all = all.thenCombine(theirs, (sum, more) -> sum.mergeFrom(more));
            }
        }
        GrpcUnaryResponder.respondLater(client, all.thenApply(DescribeLoadResponse.Builder::build));
    }

    private BrokerProcess localProcess() {
        return BrokerProcess.newBuilder()
                .setBrokerId(state.self().value())
                .setVersion(BrokerProcessInfo.version())
                .setJavaVersion(System.getProperty("java.version"))
                .setStartedMs(startedMs)
                .setCoreCount(Runtime.getRuntime().availableProcessors())
                .setHeapUsedBytes(BrokerProcessInfo.heapUsedBytes())
                .setHeapMaxBytes(MemoryPlan.ofThisProcess().heapBytes())
                .build();
    }

    private DescribeLoadResponse.Builder localLoad() {
        DescribeLoadResponse.Builder response = DescribeLoadResponse.newBuilder();
        for (LocalReplicaDescriber.Leader leader : local.replicas().leaders()) {
            ReplicaTrafficMeter.Flow rates = leader.traffic().rates();
            response.addPartitions(LeaderLoad.newBuilder()
                    .setTopic(leader.name().topic())
                    .setPartition(leader.name().partition())
                    .setSizeBytes(leader.log().sizeBytes())
                    .setOffsetCount(leader.gaps().countBetween(leader.log().logStartOffset(), leader.highWatermark()))
                    .setProducedRecordsRate(rates.producedRecords())
                    .setProducedBytesRate(rates.producedBytes())
                    .setFetchedBytesRate(rates.fetchedBytes()));
        }
        return response;
    }

    @Override
    public void describeSettings(DescribeSettingsRequest request, StreamObserver<DescribeSettingsResponse> client) {
        ClusterImage image = state.image();
        int brokerId = request.getBrokerId();
        if (!request.hasBrokerId()) {
            image.topic(request.getTopic())
                    .ifPresentOrElse(
                            topic -> GrpcUnaryResponder.respond(
                                    client, message(local.settings().ofTopic(image, topic))),
                            () -> GrpcUnaryResponder.refuse(
                                    client,
                                    ErrorCode.UNKNOWN_TOPIC,
                                    "no topic has the name '"
                                            + TopicNameAndConfigValidator.abbreviate(request.getTopic()) + "'"));
        } else if (brokerId == state.self().value()) {
            GrpcUnaryResponder.respond(client, message(local.settings().listedOfBroker(image)));
        } else if (brokerId < 0) {
            client.onError(PeerCalls.unknown(brokerId));
        } else if (image.broker(new BrokerId(brokerId))
                .filter(BrokerImage::fenced)
                .isPresent()) {
            GrpcUnaryResponder.refuse(
                    client,
                    ErrorCode.INVALID_REQUEST,
                    "broker " + brokerId + " is not live, and only it knows its settings");
        } else {
            GrpcUnaryResponder.respondLater(
                    client,
                    peers.call(new BrokerId(brokerId), OperationsServiceGrpc.getDescribeSettingsMethod(), request));
        }
    }

    private static DescribeSettingsResponse message(Map<String, SettingValue> settings) {
        DescribeSettingsResponse.Builder response = DescribeSettingsResponse.newBuilder();
        settings.forEach((name, setting) -> response.addSettingsBuilder()
                .setName(name)
                .setValue(setting.text())
                .setSource(setting.origin()));
        return response.build();
    }

    @Override
    public void describeTopicSettings(
            DescribeTopicSettingsRequest request, StreamObserver<DescribeTopicSettingsResponse> client) {
        Optional<Caller> caller = GrpcCallerContext.current();
        TopicSettingsDescriber describer = new TopicSettingsDescriber(state, local.settings(), peers);
        GrpcUnaryResponder.respondLater(
                client,
                CompletableFuture.supplyAsync(() -> describer.describe(caller, request), worker)
                        .thenCompose(Function.identity()));
    }

    @Override
    public void alterBrokerSettings(
            AlterBrokerSettingsRequest request, StreamObserver<AlterBrokerSettingsResponse> client) {
        if (request.getBrokerId() < 0) {
            client.onError(PeerCalls.unknown(request.getBrokerId()));
            return;
        }
        SettingsOwner owner = request.hasBrokerId()
                ? SettingsOwner.broker(new BrokerId(request.getBrokerId()))
                : SettingsOwner.ALL_BROKERS;
        DynamicConfigService settings = new DynamicConfigService(controller, local.settings(), state::image);
        // The dry run brings this broker's metadata up to date, from which the notes on removals are taken.
        CompletableFuture<MetadataCommandReply> checked = request.getRemoveCount() == 0
                ? CompletableFuture.completedFuture(MetadataCommandReply.OK)
                : settings.alter(owner, request.getSetMap(), request.getRemoveList(), true);
        GrpcUnaryResponder.respondLater(client, checked.thenCompose(dryRun -> {
            AlterBrokerSettingsResponse response = GrpcUnaryResponder.unlessRefused(dryRun, outcomeOf(owner, request));
            return settings.alter(owner, request.getSetMap(), request.getRemoveList(), false)
                    .thenApply(reply -> GrpcUnaryResponder.unlessRefused(reply, response));
        }));
    }

    private AlterBrokerSettingsResponse outcomeOf(SettingsOwner owner, AlterBrokerSettingsRequest request) {
        BrokerSettingRemovals removals = new BrokerSettingRemovals(
                state.image(), owner, SettingChange.of(owner, request.getSetMap(), request.getRemoveList()));
        removals.unknownKey().ifPresent(key -> {
            throw new RequestFailedException(
                    ErrorCode.INVALID_CONFIG,
                    "brokers have no setting '" + TopicNameAndConfigValidator.abbreviate(key)
                            + "'; lograft broker config lists their settings");
        });
        return AlterBrokerSettingsResponse.newBuilder()
                .setIsUnchanged(!removals.changesAnything())
                .addAllNotes(removals.notes())
                .build();
    }

    @Override
    public void upgradeMetadata(UpgradeMetadataRequest request, StreamObserver<UpgradeMetadataResponse> client) {
        UpgradeMetadataResponse raised = UpgradeMetadataResponse.newBuilder()
                .setMetadataVersion(MetadataVersion.LATEST)
                .build();
        GrpcUnaryResponder.respondLater(
                client,
                controller
                        .submit(new MetadataCommand.RaiseMetadataVersion(MetadataVersion.LATEST, false))
                        .thenApply(reply -> GrpcUnaryResponder.unlessRefused(reply, raised)));
    }

    @Override
    public void saveMetadata(SaveMetadataRequest request, StreamObserver<SaveMetadataResponse> client) {
        MetadataBackup backup = new MetadataBackup(state.image(), System.currentTimeMillis());
        if (backup.image().clusterId().isEmpty()) {
            GrpcUnaryResponder.refuse(
                    client,
                    ErrorCode.UNAVAILABLE,
                    "broker " + state.self() + " has reached no controller since its start, and has no metadata");
            return;
        }
        GrpcUnaryResponder.respondLater(
                client,
                CompletableFuture.supplyAsync(
                        () -> SaveMetadataResponse.newBuilder()
                                .setBackup(ByteString.copyFrom(backup.toBytes()))
                                .build(),
                        worker));
    }

    @Override
    public void listPolicyViolations(
            ListPolicyViolationsRequest request, StreamObserver<ListPolicyViolationsResponse> client) {
        GrpcUnaryResponder.respondLater(client, CompletableFuture.supplyAsync(this::violations, worker));
    }

    private ListPolicyViolationsResponse violations() {
        ListPolicyViolationsResponse.Builder response = ListPolicyViolationsResponse.newBuilder();
        local.policies()
                .violations(state.image())
                .forEach((topic, violations) -> violations.forEach(one -> response.addViolationsBuilder()
                        .setTopic(topic)
                        .setRule(one.rule())
                        .setAllowed(one.allowed())
                        .setFound(one.found())));
        return response.build();
    }

    @Override
    public void giveUpRange(GiveUpRangeRequest request, StreamObserver<GiveUpRangeResponse> client) {
        GrpcUnaryResponder.serve(client, () -> ranges.handle(request));
    }
}
