package io.lograft.broker.app.services;

import io.grpc.BindableService;
import io.lograft.broker.api.admin.AdminServiceApi;
import io.lograft.broker.api.deletion.RecordDeletions;
import io.lograft.broker.api.fetch.FetchBacklog;
import io.lograft.broker.api.fetch.FetchServiceApi;
import io.lograft.broker.api.fetch.FetchSession;
import io.lograft.broker.api.group.GroupServiceApi;
import io.lograft.broker.api.leadership.AssignmentOperations;
import io.lograft.broker.api.leadership.FencingHistory;
import io.lograft.broker.api.leadership.LeadershipOperations;
import io.lograft.broker.api.metadata.LogStates;
import io.lograft.broker.api.metadata.MetadataServiceApi;
import io.lograft.broker.api.metadata.MetadataWatches;
import io.lograft.broker.api.offsets.OffsetQueries;
import io.lograft.broker.api.produce.ProduceBacklog;
import io.lograft.broker.api.produce.ProduceServiceApi;
import io.lograft.broker.api.queue.CommittedRedrives;
import io.lograft.broker.api.queue.QueueFacts;
import io.lograft.broker.api.queue.QueueRedrives;
import io.lograft.broker.api.queue.QueueServiceApi;
import io.lograft.broker.api.quorum.QuorumAdmin;
import io.lograft.broker.api.quorum.QuorumMessages;
import io.lograft.broker.api.remote.StoreSurvey;
import io.lograft.broker.api.storage.LogDirectoryServiceApi;
import io.lograft.broker.api.transaction.TransactionServiceApi;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.member.ImageFacts;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.controller.ControllerNode;
import io.lograft.broker.group.runtime.GroupCoordinators;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.queue.service.DeadLetterGuard;
import io.lograft.broker.queue.service.DeadLetterTopics;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.CommandSubmitter;
import io.lograft.broker.service.DeletionGuard;
import io.lograft.broker.service.DirectoryOperations;
import io.lograft.broker.service.PartitionChanges;
import io.lograft.broker.service.RemoteStorageGuard;
import io.lograft.broker.service.SettingLimits;
import io.lograft.broker.service.SettingSources;
import io.lograft.broker.service.SpreadingSubmitter;
import io.lograft.broker.service.TimedSubmitter;
import io.lograft.broker.service.TopicChanges;
import io.lograft.broker.service.policy.PolicyGuard;
import io.lograft.broker.service.quorum.QuorumReader;
import io.lograft.broker.transaction.runtime.TransactionCoordinators;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.AwaitMetadataRequest;
import io.lograft.proto.v1.ControllerServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Creates the broker's gRPC services from its components. */
public final class NodeServices {
    /** The broker components on which the services are built. */
    public record Parts(
            BrokerConfig config,
            SettingSources settings,
            BrokerSession session,
            ControllerNode controller,
            PartitionRegistry registry,
            ReplicationServer followers,
            Clients clients,
            DirectoryOperations directories) {
        public ClusterState state() {
            return NodeState.of(config, session);
        }

        public ImageFacts facts() {
            return clients.facts();
        }

        /**
         * Returns the submitter that sends clients' metadata changes to the controller, and waits until the live
         * brokers have applied them.
         */
        public SpreadingSubmitter clientCommands() {

            return new SpreadingSubmitter(
                    session::submit,
                    session.requestTimeoutMs(),
                    config.brokerId(),
                    session::image,
                    (broker, index, timeoutMs) -> peers().ask(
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
        public CommandSubmitter topicCommands() {
            CommandSubmitter deleting = new DeletionGuard(
                    clientCommands(),
                    session::image,
                    config.brokerId(),
                    config.operations().deletesTopics());
            return new RemoteStorageGuard(deleting, this::brokersWithoutStore);
        }

        /** Returns the submitter for a batch of topic changes whose request has its own timeout. */
        public TimedSubmitter timedTopicCommands() {
            return (command, timeoutMs) -> new RemoteStorageGuard(
                            checked -> clientCommands().submit(checked, timeoutMs), this::brokersWithoutStore)
                    .submit(command);
        }

        public TopicChanges topicChanges() {
            return new TopicChanges(
                    topicCommands(),
                    config.topics(),
                    session::image,
                    config.remote().newTopicSettings(),
                    SettingLimits.OnExcess.of(settings),
                    policies());
        }

        public PartitionChanges partitionChanges() {
            return new PartitionChanges(state(), clientCommands(), policies());
        }

        public QuorumReader quorumReader() {
            return new QuorumReader(new QuorumFacts(this), QuorumMessages.over(peers()));
        }

        public PolicyGuard policies() {
            return new PolicyGuard(config.brokerId(), settings::startedWith);
        }

        public DeadLetterTopics deadLetterTopics() {
            return new DeadLetterTopics(session::image, settings, topicChanges());
        }

        private CompletableFuture<List<BrokerId>> brokersWithoutStore() {
            return new StoreSurvey(config.brokerId(), config.remote().url().isPresent(), peers())
                    .brokersWithoutStore(session.image());
        }

        public PeerChannels peers() {
            return clients.peers();
        }

        public GroupCoordinators coordinators() {
            return clients.coordinating().groups();
        }
    }

    /** The components that client requests need besides the partitions. */
    public record Clients(ImageFacts facts, PeerChannels peers, TransactionCoordinators.Local coordinating) {}

    /** The event loops on which the services run. */
    public record Threads(EventLoop metadata, EventLoopGroup fetch, EventLoopGroup codec, EventLoopGroup queue) {}

    private NodeServices() {}

    /** All services but health and reflection. */
    public static List<BindableService> of(
            Parts parts,
            PartitionServices partitions,
            CoordinatorServices coordinators,
            Threads threads,
            BrokerMetrics metrics,
            List<BindableService> others) {
        BrokerSession session = parts.session();
        ClusterState state = parts.state();
        OffsetQueries offsets = new OffsetQueries(partitions.replicas(), parts.facts(), partitions.offsets());
        MetadataWatches watches = new MetadataWatches(state, threads.metadata());
        session.addListener(watches::followRights);
        session.addListener((before, now, records) -> watches.changed());
        FencingHistory fencing = new FencingHistory();
        session.addListener((before, now, records) ->
                fencing.changed(before, now, threads.metadata().clock().wallMs()));
        long heapBytesMax = Runtime.getRuntime().maxMemory();
        ProduceBacklog backlog = new ProduceBacklog(partitions.limits().inFlightBytesMax(), heapBytesMax);
        backlog.watchStallsOn(threads.metadata());
        partitions.reader().buffers().reportTo(metrics);
        List<BindableService> services = new ArrayList<>(parts.controller().services());
        services.addAll(List.of(
                parts.followers(),
                coordinators.transactionCoordinators().peerService(),
                coordinators.queues().peerService(),
                new ProduceServiceApi(
                        new ProduceServiceApi.Environment(
                                partitions.intakes(), parts.facts(), partitions.limits(), backlog),
                        coordinators.producerIds()),
                new FetchServiceApi(
                        new FetchSession.Environment(
                                partitions.reader(), parts.facts(), metrics, new FetchBacklog(heapBytesMax)),
                        threads.fetch()),
                new MetadataServiceApi(state, watches, offsets, new LogStates(state.self(), offsets, parts.peers())),
                new AdminServiceApi(
                        state,
                        parts.topicCommands(),
                        parts.topicChanges(),
                        new QuorumAdmin(
                                parts.quorumReader(), new AskedVoters(state, parts.peers()), session::changeVoters),
                        new LeadershipOperations(state, parts.clientCommands(), parts.partitionChanges(), fencing),
                        new AssignmentOperations(parts.partitionChanges()),
                        new RecordDeletions(state, partitions.deletions(), parts.peers())),
                new LogDirectoryServiceApi(state.self(), parts.directories(), parts.peers()),
                new TransactionServiceApi(coordinators.transactions(), partitions.replicas(), state, parts.facts()),
                new QueueServiceApi(
                        coordinators.shareGroups(),
                        new QueueFacts(state, parts.settings()),
                        parts.clientCommands(),
                        new DeadLetterGuard(parts.deadLetterTopics(), coordinators.queues()),
                        new QueueRedrives(
                                coordinators.queues(),
                                () -> session.barrier().thenAccept(index -> {}),
                                new CommittedRedrives(coordinators.groups(), parts.peers())),
                        threads.fetch()),
                new GroupServiceApi(parts.coordinators(), coordinators.groups(), state, parts.facts())));
        services.addAll(others);
        return List.copyOf(services);
    }
}
