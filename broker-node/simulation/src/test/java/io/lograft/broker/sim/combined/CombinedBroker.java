package io.lograft.broker.sim.combined;

import io.grpc.BindableService;
import io.lograft.broker.api.group.GroupServiceApi;
import io.lograft.broker.api.queue.QueueRedriveHandler;
import io.lograft.broker.api.queue.QueueServiceApi;
import io.lograft.broker.api.queue.QueueSettingsView;
import io.lograft.broker.api.queue.RedriveOffsetCommitter;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.app.member.MetadataImageLookup;
import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.budget.TransactionalIdMemoryBudget;
import io.lograft.broker.cluster.BrokerProducerIdAllocator;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.Pacer;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.group.runtime.PeerLogStartLookup;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.group.service.MissingOffsetResolver;
import io.lograft.broker.group.share.ShareGroup;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.queue.redrive.RedriveActions;
import io.lograft.broker.queue.redrive.RedriveCursor;
import io.lograft.broker.queue.redrive.RedriveOutcome;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.queue.runtime.QueueSettingsResolver;
import io.lograft.broker.queue.runtime.RedriveRunner;
import io.lograft.broker.queue.service.DeadLetterTopicAuthorizer;
import io.lograft.broker.queue.service.DeadLetterTopicProvisioner;
import io.lograft.broker.queue.service.QueueExistenceChecker;
import io.lograft.broker.queue.service.ShareGroupService;
import io.lograft.broker.remote.backup.CoordinatorOffsetSource;
import io.lograft.broker.remote.backup.RestorePointQueryHandler;
import io.lograft.broker.remote.read.RemoteLogReader;
import io.lograft.broker.remote.restore.BucketLease;
import io.lograft.broker.remote.runtime.RemoteLogScheduler;
import io.lograft.broker.remote.runtime.RemoteStorageContext;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.RemoteTransferRateLimiter;
import io.lograft.broker.remote.task.ClusterTaskRunner;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.service.ProduceBatchDispatcherFixture;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchOffsetValidator;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.tiering.SimTiering;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.broker.transaction.TransactionSettings;
import io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.record.SentSequences;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The product's services in one process, wired as in a broker. Only the sources of randomness are replaced. */
final class CombinedBroker {
    private static final long CACHE_BYTES = 4 << 20;
    private static final long QUEUE_BYTES = 64 << 20;
    private static final long PRODUCE_TIMEOUT_MS = 10_000;
    private static final int INTERNAL_SEGMENT_BYTES = 4_096;

    private final CombinedRun run;
    private final SimProcess process;
    private final BrokerReplicationStack member;
    private final BrokerSession session;
    private final MetadataImageLookup facts;
    private final FreshMetadataBarrier barrier;
    private final Map<InternalTopic, CoordinatorTopic> internalTopics = new EnumMap<>(InternalTopic.class);
    private final AsyncObjectStore store;
    private final EventLoop remoteLoop;
    private final RedriveRunner redrives;
    private final ClusterTaskRunner tasks;
    private final RemoteLogScheduler uploads;
    private final ProduceBatchDispatcher.Environment intakes;
    private final LeaderOffsetLookup offsets;
    private final PartitionFetchCursorFactory reader;
    private final BrokerProducerIdAllocator producerIds;
    private final EventLoopGroup loops;
    private final GroupCoordinatorRuntime groupCoordinators;
    private final GroupCoordinatorService groups;
    private final TransactionCoordinatorRuntime transactionCoordinators;
    private final TransactionCoordinatorService transactions;
    private final BrokerQueueService queues;
    private final BrokerRestores restores;

    CombinedBroker(CombinedCluster cluster, SimProcess process) {
        this.run = cluster.run();
        this.process = process;
        member = process.member();
        session = member.session();
        facts = new MetadataImageLookup(session::image);
        barrier = () -> session.barrier().thenAccept(index -> {});

        remoteLoop = process.threads().taskLoop("remote", member.clocks());
        redrives = new RedriveRunner(process.threads().taskLoop("redrive", member.clocks()));
        tasks = new ClusterTaskRunner(process.brokerId(), session::image, remoteLoop, BrokerMetrics.NONE);
        BucketLease lease = new BucketLease(
                session::registration,
                session::image,
                remoteLoop,
                Duration.ofSeconds(1),
                run.remoteSettings().topicDeleteDelayMs());
        tasks.start(lease.renewal(run.bucket().callsOf(process)));
        store = lease.guard(run.bucket().callsOf(process));
        loops = process.threads().loops("coordinator", 1, member.clocks());
        uploads = startUploads();
        RemoteLogReader remote = new RemoteLogReader(
                store,
                SimTiering.readerSizes(process, CACHE_BYTES),
                new RemoteTransferRateLimiter(Pacer.UNLIMITED),
                remoteLoop,
                uploads::reportLostObject);
        member.repairs().readBucketBy(remote.repairs()::read);
        intakes = ProduceBatchDispatcherFixture.environment(member.registry(), facts, loops);
        offsets = new LeaderOffsetLookup(member.registry(), facts, barrier, partition -> process::serve, remote::times);
        reader = new PartitionFetchCursorFactory(
                member.registry(),
                facts,
                new FetchOffsetValidator(facts, barrier),
                offsets,
                () -> remote,
                FetchBufferPool.unpooled());
        producerIds = new BrokerProducerIdAllocator(process.brokerId(), session);
        groupCoordinators = groupCoordinators();
        groups = new GroupCoordinatorService(
                groupCoordinators,
                topic(InternalTopic.OFFSETS),
                barrier,
                new MissingOffsetResolver(
                        session::image,
                        () -> run.mistake().forEarliestReset(member.clocks().wallMs()),
                        new PeerLogStartLookup(member.peers())));
        transactionCoordinators = transactionCoordinators();
        transactions = new TransactionCoordinatorService(
                transactionCoordinators, groupCoordinators, member.registry(), producerIds::next, session::image);
        queues = queueLeaders();
        restores = new BrokerRestores(cluster, this, groupCoordinators, remoteLoop);
        run.mistake().watchReplicas(run.world(), process);
    }

    ClusterTaskRunner tasks() {
        return tasks;
    }

    AsyncObjectStore store() {
        return store;
    }

    private RemoteLogScheduler startUploads() {
        RemoteStorageContext context = new RemoteStorageContext(
                () -> new BrokerRef(process.brokerId(), session.brokerEpoch()),
                session::image,
                session::submit,
                member.registry(),
                store,
                remoteLoop,
                process.threads().workers("upload-read", 4),
                run.world()::nextLong);
        RemoteLogScheduler logs =
                new RemoteLogScheduler(context, run.remoteSettings(), partition -> StateMachineInterceptor.none());
        logs.start(tasks);
        return logs;
    }

    RestorePointQueryHandler ledParts(CoordinatorOffsetSource coordinated) {
        return new RestorePointQueryHandler(session::image, coordinated, offsets, member.registry(), uploads);
    }

    private GroupCoordinatorRuntime groupCoordinators() {
        GroupCoordinatorRuntime made = new GroupCoordinatorRuntime(
                loops,
                member.clocks()::isTrusted,
                session::image,
                GroupCoordinatorSettings.DEFAULT,
                (groupId, kind) -> kind == GroupKind.SHARE ? new ShareGroup(groupId) : new ClassicGroup(groupId),
                (user, topic) -> true,
                GroupCoordinatorMemoryBudget.unlimited());
        member.registry().watch(made);
        session.addListener(made::imageChanged);
        return made;
    }

    private TransactionCoordinatorRuntime transactionCoordinators() {
        return TransactionCoordinatorRuntime.attach(
                new TransactionCoordinatorRuntime.Cluster(
                        process.brokerId(),
                        session::image,
                        barrier::pass,
                        member.peers(),
                        topic(InternalTopic.TRANSACTIONS),
                        topic(InternalTopic.OFFSETS)),
                new TransactionCoordinatorRuntime.Local(
                        member.registry(),
                        member.coordinatorPort(),
                        groupCoordinators,
                        loops,
                        member.clocks()::isTrusted),
                TransactionSettings.DEFAULT,
                TransactionalIdMemoryBudget.unlimited());
    }

    private BrokerQueueService queueLeaders() {
        BrokerQueueService made = BrokerQueueService.attach(
                new BrokerQueueService.Cluster(
                        process.brokerId(),
                        session::image,
                        member.peers(),
                        topic(InternalTopic.QUEUES),
                        QueueExistenceChecker.of(groups, topic(InternalTopic.OFFSETS)),
                        deadLetterTopics()::topicAdded),
                new BrokerQueueService.Local(intakes, reader, offsets, loops, QUEUE_BYTES),
                new QueueSettingsResolver(BrokerSettings.DEFAULTS));
        session.addListener(made::imageChanged);
        return made;
    }

    /** The broker creates it when it is first needed. */
    CoordinatorTopic topic(InternalTopic topic) {
        return internalTopics.computeIfAbsent(
                topic,
                absent -> new CoordinatorTopic(
                        topic,
                        session::image,
                        this::submit,
                        new CoordinatorTopic.Settings(
                                topic == InternalTopic.OFFSETS || topic == InternalTopic.QUEUES ? 2 : 1,
                                3,
                                INTERNAL_SEGMENT_BYTES,
                                ConfiguredTopicDefaults.STANDARD)));
    }

    /** A new topic gets an id and a placement from the seed, as the broker's own are not repeatable. */
    CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        return session.submit(
                command instanceof MetadataCommand.CreateTopic create
                        ? new MetadataCommand.CreateTopic(
                                run.topics().freshId(),
                                create.name(),
                                create.partitionCount(),
                                create.replicationFactor(),
                                create.configs(),
                                create.defaults(),
                                run.world().nextLong(),
                                create.internal(),
                                create.validateOnly(),
                                false)
                        : command);
    }

    /** A restore reaches the coordinators through the clients' services. */
    List<BindableService> services() {
        ClusterState state = new OwnState(process.brokerId(), session);
        return List.of(
                transactionCoordinators.peerService(),
                queues.peerService(),
                restores.service(),
                new LogStartService(this),
                new GroupServiceApi(groupCoordinators, groups, state, facts),
                new QueueServiceApi(
                        shareGroups(),
                        new QueueSettingsView(state, settings()),
                        this::submit,
                        new DeadLetterTopicAuthorizer(deadLetterTopics(), queues),
                        new QueueRedriveHandler(queues, redrives, barrier, redriveGroup()),
                        loops));
    }

    private EffectiveSettingResolver settings() {
        return new EffectiveSettingResolver(process.brokerId(), Map.of());
    }

    private DeadLetterTopicProvisioner deadLetterTopics() {
        return new DeadLetterTopicProvisioner(
                session::image,
                settings(),
                new TopicAdminService(this::submit, ConfiguredTopicDefaults.STANDARD, session::image));
    }

    private record OwnState(BrokerId self, BrokerSession session) implements ClusterState {
        @Override
        public ClusterImage image() {
            return session.image();
        }

        @Override
        public Optional<BrokerId> controller() {
            return session.controller();
        }

        @Override
        public List<BrokerId> voters() {
            return configuredVoters();
        }

        @Override
        public List<BrokerId> configuredVoters() {
            return List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3));
        }
    }

    // ---- what clients ask

    /** A batch with acks=all. It has an intake of its own, as the simulator has no connections of clients. */
    CompletableFuture<ProduceOutcome> produce(
            PartitionId partition,
            int leaderEpoch,
            ByteBuffer bytes,
            Optional<TransactionalBatchInfo.Records> transaction) {
        CompletableFuture<ProduceOutcome> answer = new CompletableFuture<>();
        ProduceOptions options = new ProduceOptions(
                RequiredAcks.ALL, PRODUCE_TIMEOUT_MS, leaderEpoch, SentSequences.NONE, transaction.orElse(null));
        new ProduceBatchDispatcher(intakes, 0, () -> {})
                .accept(partition, bytes, options, (outcome, appendTimeMs) -> answer.complete(outcome));
        return answer;
    }

    CompletableFuture<Fetched> fetch(PartitionId partition, FetchStartPosition start) {
        return Fetched.by(reader, partition, start, process.fetchLoop());
    }

    /** The result is empty if this broker has no replica, or is busy. */
    CompletableFuture<Optional<ReplicaEffect.CompleteDeletion>> deleteRecords(
            PartitionId partition, long beforeOffset) {
        CompletableFuture<Optional<ReplicaEffect.CompleteDeletion>> answer = new CompletableFuture<>();
        boolean isTaken = member.registry()
                .find(partition)
                .filter(replica -> replica.deleteRecords(
                        beforeOffset, PRODUCE_TIMEOUT_MS, done -> answer.complete(Optional.of(done))))
                .isPresent();
        return isTaken ? answer : CompletableFuture.completedFuture(Optional.empty());
    }

    /** The partition's end, as a client would be told it. */
    CompletableFuture<OffsetLookupResult> end(PartitionId partition, int leaderEpoch) {
        return offsets.find(new OffsetLookupQuery(
                partition, leaderEpoch, new OffsetLookupQuery.Position.Latest(), Isolation.UNCOMMITTED));
    }

    /** The partition's start, as a client would be told it. */
    CompletableFuture<OffsetLookupResult> start(PartitionId partition) {
        return offsets.find(
                new OffsetLookupQuery(partition, -1, new OffsetLookupQuery.Position.Earliest(), Isolation.UNCOMMITTED));
    }

    /** One call of a redrive. */
    CompletableFuture<RedriveOutcome> redrive(String queue, TopicImage letters, Optional<RedriveCursor> resume) {
        RedriveActions actions = run.mistake().forRedrives(queues.redriveActions(queue, barrier, redriveGroup()));
        return redrives.redrive(actions, letters, resume);
    }

    private RedriveOffsetCommitter redriveGroup() {
        return new RedriveOffsetCommitter(groups, member.peers());
    }

    /** Empty while there is no controller. */
    CompletableFuture<Optional<Long>> producerId() {
        return producerIds.next().handle((id, failure) -> Optional.ofNullable(id));
    }

    GroupCoordinatorService groups() {
        return groups;
    }

    TransactionCoordinatorService transactions() {
        return transactions;
    }

    BrokerQueueService queues() {
        return queues;
    }

    ShareGroupService shareGroups() {
        return new ShareGroupService(groups, queues);
    }

    BrokerRestores restores() {
        return restores;
    }

    SimProcess process() {
        return process;
    }
}
