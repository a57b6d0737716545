package io.lograft.broker.app.services;

import io.grpc.BindableService;
import io.lograft.broker.api.admin.AdminServiceApi;
import io.lograft.broker.api.admin.RemoteStorageConfigChecker;
import io.lograft.broker.api.deletion.GrpcDeleteRecordsHandler;
import io.lograft.broker.api.fetch.FetchSendBufferLimiter;
import io.lograft.broker.api.fetch.FetchServiceApi;
import io.lograft.broker.api.fetch.GrpcFetchSession;
import io.lograft.broker.api.group.GroupServiceApi;
import io.lograft.broker.api.leadership.BrokerFencingHistory;
import io.lograft.broker.api.leadership.LeadershipAdminOperations;
import io.lograft.broker.api.leadership.ReassignmentAdminOperations;
import io.lograft.broker.api.metadata.MetadataServiceApi;
import io.lograft.broker.api.metadata.MetadataWatchRegistry;
import io.lograft.broker.api.metadata.ReplicaLogStateCollector;
import io.lograft.broker.api.offsets.GrpcListOffsetsHandler;
import io.lograft.broker.api.produce.ProduceBacklogLimiter;
import io.lograft.broker.api.produce.ProduceServiceApi;
import io.lograft.broker.api.quorum.QuorumAdminGrpcHandler;
import io.lograft.broker.api.quorum.QuorumStatusProtoConverter;
import io.lograft.broker.api.storage.LogDirectoryServiceApi;
import io.lograft.broker.api.transaction.TransactionServiceApi;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.member.MetadataImageLookup;
import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.controller.ControllerNode;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.LogDirectoryAdminOperations;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.service.MetadataPropagationSubmitter;
import io.lograft.broker.service.PartitionAdminService;
import io.lograft.broker.service.RemoteStorageEnableGuard;
import io.lograft.broker.service.SettingLimitChecker;
import io.lograft.broker.service.TimedMetadataCommandSubmitter;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.TopicDeletionGuard;
import io.lograft.broker.service.policy.TopicPolicyGuard;
import io.lograft.broker.service.quorum.QuorumDescriber;
import io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.metadata.control.TopicSettingConflictFinder;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.AwaitMetadataRequest;
import io.lograft.proto.v1.ControllerServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Creates the broker's gRPC services from its components. */
public final class GrpcServiceFactory {
    /** The broker components on which the services are built. */
    public record Parts(
            BrokerConfig config,
            EffectiveSettingResolver settings,
            BrokerSession session,
            ControllerNode controller,
            LocalReplicaRegistry registry,
            ReplicationServer followers,
            Clients clients,
            LogDirectoryAdminOperations directories) {
        public ClusterState state() {
            return SessionBackedClusterState.of(config, session);
        }

        public MetadataImageLookup metadata() {
            return clients.metadata();
        }

        /**
         * Returns the submitter that sends clients' metadata changes to the controller, and waits until the live
         * brokers have applied them.
         */
        public MetadataPropagationSubmitter clientCommands() {

            return new MetadataPropagationSubmitter(
                    session::submit,
                    session.requestTimeoutMs(),
                    config.brokerId(),
                    session::image,
                    (broker, index, timeoutMs) -> peers().call(
                                    broker,
                                    ControllerServiceGrpc.getAwaitMetadataMethod(),
                                    AwaitMetadataRequest.newBuilder()
                                            .setIndex(index)
                                            .build(),
                                    timeoutMs));
        }

        /**
         * Returns the submitter for topic changes, which also checks that deletion is enabled and remote storage is
         * configured.
         */
        public MetadataCommandSubmitter topicCommands() {
            MetadataCommandSubmitter deleting = new TopicDeletionGuard(
                    clientCommands(),
                    session::image,
                    config.brokerId(),
                    config.operations().deletesTopics());
            return new RemoteStorageEnableGuard(deleting, this::brokersWithoutStore);
        }

        /** Returns the submitter for a batch of topic changes whose request has its own timeout. */
        public TimedMetadataCommandSubmitter timedTopicCommands() {
            return (command, timeoutMs) -> new RemoteStorageEnableGuard(
                            checked -> clientCommands().submit(checked, timeoutMs), this::brokersWithoutStore)
                    .submit(command);
        }

        public TopicAdminService topicChanges() {
            return new TopicAdminService(
                    topicCommands(),
                    config.topics(),
                    session::image,
                    config.remote().newTopicSettings(),
                    SettingLimitChecker.OnExcess.of(settings),
                    policies(),
                    new TopicSettingConflictFinder(settings::startedWith));
        }

        public PartitionAdminService partitionChanges() {
            return new PartitionAdminService(state(), clientCommands(), policies());
        }

        public QuorumDescriber quorumReader() {
            return new QuorumDescriber(new LocalQuorumInfo(this), QuorumStatusProtoConverter.leaderCall(peers()));
        }

        public QuorumAdminGrpcHandler quorumAdmin() {
            return new QuorumAdminGrpcHandler(
                    quorumReader(), new VoterIdentityClient(state(), peers()), session::changeVoters);
        }

        public TopicPolicyGuard policies() {
            return new TopicPolicyGuard(settings.atStart());
        }

        private CompletableFuture<List<BrokerId>> brokersWithoutStore() {
            return new RemoteStorageConfigChecker(
                            config.brokerId(), config.remote().url().isPresent(), peers())
                    .brokersWithoutStore(session.image());
        }

        public PeerChannels peers() {
            return clients.peers();
        }

        public GroupCoordinatorRuntime coordinators() {
            return clients.coordinating().groups();
        }
    }

    /** The components that client requests need besides the partitions. */
    public record Clients(
            MetadataImageLookup metadata, PeerChannels peers, TransactionCoordinatorRuntime.Local coordinating) {}

    /** The event loops on which the services run. */
    public record Threads(EventLoop metadata, EventLoopGroup fetch, EventLoopGroup codec) {}

    private GrpcServiceFactory() {}

    /** Returns the services for partitions, metadata and coordinators. The optional features add their own. */
    public static List<BindableService> of(
            Parts parts,
            ProduceAndFetchServices partitions,
            CoordinatorServices coordinators,
            Threads threads,
            BrokerMetrics metrics) {
        BrokerSession session = parts.session();
        ClusterState state = parts.state();
        GrpcListOffsetsHandler offsets =
                new GrpcListOffsetsHandler(partitions.replicas(), parts.metadata(), partitions.offsets());
        MetadataWatchRegistry watches = new MetadataWatchRegistry(state, threads.metadata());
        session.addListener(watches::imageChanged);
        BrokerFencingHistory fencing = new BrokerFencingHistory();
        session.addListener((before, now, records) ->
                fencing.changed(before, now, threads.metadata().clock().wallMs()));
        HeapBudget heap = parts.config().heap();
        ProduceBacklogLimiter backlog =
                new ProduceBacklogLimiter(partitions.limits().inFlightBytesMax(), heap);
        backlog.startStallChecks(threads.metadata());
        partitions.reader().buffers().reportTo(metrics);
        List<BindableService> services = new ArrayList<>(parts.controller().services());
        services.addAll(List.of(
                parts.followers(),
                coordinators.transactionCoordinators().peerService(),
                new ProduceServiceApi(
                        new ProduceServiceApi.Environment(
                                partitions.intakes(), parts.metadata(), partitions.limits(), backlog),
                        coordinators.producerIds()),
                new FetchServiceApi(
                        new GrpcFetchSession.Environment(
                                partitions.reader(),
                                parts.metadata(),
                                metrics,
                                new FetchSendBufferLimiter(heap.plan().heapBytes())),
                        threads.fetch()),
                new MetadataServiceApi(
                        state, watches, offsets, new ReplicaLogStateCollector(state.self(), offsets, parts.peers())),
                new AdminServiceApi(
                        state,
                        parts.topicCommands(),
                        parts.topicChanges(),
                        parts.quorumAdmin(),
                        new LeadershipAdminOperations(state, parts.clientCommands(), parts.partitionChanges(), fencing),
                        new ReassignmentAdminOperations(parts.partitionChanges()),
                        new GrpcDeleteRecordsHandler(state, partitions.deletions(), parts.peers())),
                new LogDirectoryServiceApi(state.self(), parts.directories(), parts.peers()),
                new TransactionServiceApi(coordinators.transactions(), partitions.replicas(), state, parts.metadata()),
                new GroupServiceApi(parts.coordinators(), coordinators.groups(), state, parts.metadata())));
        return List.copyOf(services);
    }
}
