package io.lograft.broker.sim.combined;

import io.grpc.BindableService;
import io.lograft.broker.api.group.GroupServiceApi;
import io.lograft.broker.api.queue.CommittedRedrives;
import io.lograft.broker.api.queue.QueueFacts;
import io.lograft.broker.api.queue.QueueRedrives;
import io.lograft.broker.api.queue.QueueServiceApi;
import io.lograft.broker.app.CoordinatedOffsets;
import io.lograft.broker.app.member.ClusterMember;
import io.lograft.broker.app.member.ImageFacts;
import io.lograft.broker.budget.GroupBudget;
import io.lograft.broker.cluster.BlockProducerIds;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.cluster.ClusterTaskRunner;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupSettings;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.broker.group.runtime.GroupCoordinators;
import io.lograft.broker.group.service.GroupCoordination;
import io.lograft.broker.group.share.ShareGroup;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.participant.TransactionalWrite;
import io.lograft.broker.queue.redrive.RedriveCursor;
import io.lograft.broker.queue.redrive.RedriveOutcome;
import io.lograft.broker.queue.runtime.QueueLeaders;
import io.lograft.broker.queue.runtime.QueueSettings;
import io.lograft.broker.queue.runtime.RedriveSteps;
import io.lograft.broker.queue.service.DeadLetterGuard;
import io.lograft.broker.queue.service.DeadLetterTopics;
import io.lograft.broker.queue.service.QueueNames;
import io.lograft.broker.queue.service.ShareGroups;
import io.lograft.broker.remote.backup.LedParts;
import io.lograft.broker.remote.read.RemoteReads;
import io.lograft.broker.remote.restore.BucketLease;
import io.lograft.broker.remote.runtime.RemoteContext;
import io.lograft.broker.remote.runtime.RemoteLogs;
import io.lograft.broker.remote.runtime.Uploads;
import io.lograft.broker.remote.store.BytePace;
import io.lograft.broker.remote.store.StoreCalls;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.ProduceIntake;
import io.lograft.broker.service.SettingSources;
import io.lograft.broker.service.TopicChanges;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.broker.service.offset.OffsetFinding;
import io.lograft.broker.service.offset.OffsetQuestion;
import io.lograft.broker.service.read.PartitionReader;
import io.lograft.broker.service.read.ReadBuffers;
import io.lograft.broker.service.read.ReadJudge;
import io.lograft.broker.service.read.ReadStart;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.statemachine.Interceptor;
import io.lograft.broker.transaction.TransactionSettings;
import io.lograft.broker.transaction.runtime.TransactionCoordinators;
import io.lograft.broker.transaction.service.TransactionCoordination;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;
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
    private final ClusterMember member;
    private final BrokerSession session;
    private final ImageFacts facts;
    private final LeadershipBarrier barrier;
    private final Map<InternalTopic, CoordinatorTopic> internalTopics = new EnumMap<>(InternalTopic.class);
    private final StoreCalls store;
    private final EventLoop remoteLoop;
    private final ClusterTaskRunner tasks;
    private final RemoteLogs uploads;
    private final ProduceIntake.Environment intakes;
    private final LeaderOffsets offsets;
    private final PartitionReader reader;
    private final BlockProducerIds producerIds;
    private final EventLoopGroup loops;
    private final GroupCoordinators groupCoordinators;
    private final GroupCoordination groups;
    private final TransactionCoordinators transactionCoordinators;
    private final TransactionCoordination transactions;
    private final QueueLeaders queues;
    private final BrokerRestores restores;

    CombinedBroker(CombinedCluster cluster, SimProcess process) {
        this.run = cluster.run();
        this.process = process;
        member = process.member();
        session = member.session();
        facts = new ImageFacts(session::image);
        barrier = () -> session.barrier().thenAccept(index -> {});

        remoteLoop = process.threads().loop("remote", member.clocks());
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
        RemoteReads remote = new RemoteReads(store, CACHE_BYTES, BytePace.unlimited(), remoteLoop);
        intakes = new ProduceIntake.Environment(member.registry(), facts, loops);
        offsets = new LeaderOffsets(member.registry(), facts, barrier, partition -> process::serve, remote.times());
        reader = new PartitionReader(
                member.registry(), facts, new ReadJudge(facts, barrier), offsets, remote, ReadBuffers.unpooled());
        producerIds = new BlockProducerIds(process.brokerId(), session);
        groupCoordinators = groupCoordinators();
        groups = new GroupCoordination(groupCoordinators, topic(InternalTopic.OFFSETS), barrier);
        transactionCoordinators = transactionCoordinators();
        transactions = new TransactionCoordination(
                transactionCoordinators, groupCoordinators, member.registry(), producerIds::next, session::image);
        queues = queueLeaders();
        restores = new BrokerRestores(cluster, this, groupCoordinators, remoteLoop);
        run.mistake().watchReplicas(run.world(), process);
    }

    ClusterTaskRunner tasks() {
        return tasks;
    }

    StoreCalls store() {
        return store;
    }

    private RemoteLogs startUploads() {
        RemoteContext context = new RemoteContext(
                () -> new BrokerRef(process.brokerId(), session.brokerEpoch()),
                session::image,
                session::submit,
                member.registry(),
                store,
                remoteLoop,
                process.threads().workers("upload-read", Uploads.RUNNING_MAX),
                run.world()::nextLong);
        RemoteLogs logs = new RemoteLogs(context, run.remoteSettings(), partition -> Interceptor.none());
        logs.start(tasks);
        return logs;
    }

    LedParts ledParts(CoordinatedOffsets coordinated) {
        return new LedParts(session::image, coordinated, offsets, member.registry(), uploads);
    }

    private GroupCoordinators groupCoordinators() {
        GroupCoordinators made = new GroupCoordinators(
                loops,
                member.clocks()::isSound,
                session::image,
                GroupSettings.DEFAULT,
                (groupId, kind) -> kind == GroupKind.SHARE ? new ShareGroup(groupId) : new ClassicGroup(groupId),
                (user, topic) -> true,
                GroupBudget.unlimited());
        member.registry().watch(made);
        session.addListener(made::imageChanged);
        return made;
    }

    private TransactionCoordinators transactionCoordinators() {
        return TransactionCoordinators.attach(
                new TransactionCoordinators.Cluster(
                        process.brokerId(),
                        session::image,
                        barrier::pass,
                        member.peers(),
                        topic(InternalTopic.TRANSACTIONS),
                        topic(InternalTopic.OFFSETS)),
                new TransactionCoordinators.Local(
                        member.registry(),
                        member.coordinatorPort(),
                        groupCoordinators,
                        loops,
                        member.clocks()::isSound),
                TransactionSettings.DEFAULT);
    }

    private QueueLeaders queueLeaders() {
        QueueLeaders made = QueueLeaders.attach(
                new QueueLeaders.Cluster(
                        process.brokerId(),
                        session::image,
                        member.peers(),
                        topic(InternalTopic.QUEUES),
                        QueueNames.of(groups, topic(InternalTopic.OFFSETS)),
                        deadLetterTopics()::topicAdded),
                new QueueLeaders.Local(intakes, reader, offsets, loops, QUEUE_BYTES),
                new QueueSettings(setting -> Optional.empty()));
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
                                TopicDefaults.STANDARD)));
    }

    /** A new topic gets an id and a placement from the seed, as the broker's own are not repeatable. */
    CompletableFuture<CommandReply> submit(MetadataCommand command) {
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
                                create.validateOnly())
                        : command);
    }

    /** A restore reaches the coordinators through the clients' services. */
    List<BindableService> services() {
        ClusterState state = new OwnState(process.brokerId(), session);
        return List.of(
                transactionCoordinators.peerService(),
                queues.peerService(),
                restores.service(),
                new GroupServiceApi(groupCoordinators, groups, state, facts),
                new QueueServiceApi(
                        shareGroups(),
                        new QueueFacts(state, settings()),
                        this::submit,
                        new DeadLetterGuard(deadLetterTopics(), queues),
                        new QueueRedrives(queues, barrier, redriveGroup()),
                        loops));
    }

    private SettingSources settings() {
        return new SettingSources(process.brokerId(), Map.of());
    }

    private DeadLetterTopics deadLetterTopics() {
        return new DeadLetterTopics(
                session::image, settings(), new TopicChanges(this::submit, TopicDefaults.STANDARD, session::image));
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
            Optional<TransactionalWrite.Records> transaction) {
        CompletableFuture<ProduceOutcome> answer = new CompletableFuture<>();
        ProduceIntake.Batch batch = new ProduceIntake.Batch(
                partition,
                bytes,
                RequiredAcks.ALL,
                PRODUCE_TIMEOUT_MS,
                leaderEpoch,
                SentSequences.NONE,
                Optional.empty(),
                transaction);
        new ProduceIntake(intakes, 0, () -> {}).accept(batch, (outcome, appendTimeMs) -> answer.complete(outcome));
        return answer;
    }

    CompletableFuture<Fetched> fetch(PartitionId partition, ReadStart start) {
        return Fetched.by(reader, partition, start, process::serve);
    }

    /** The partition's end, as a client would be told it. */
    CompletableFuture<OffsetFinding> end(PartitionId partition, int leaderEpoch) {
        return offsets.find(new OffsetQuestion(partition, leaderEpoch, new OffsetQuestion.Position.Latest()));
    }

    /** One call of a redrive. */
    CompletableFuture<RedriveOutcome> redrive(String queue, TopicImage letters, Optional<RedriveCursor> resume) {
        RedriveSteps steps = run.mistake().forRedrives(queues.redriveSteps(queue, barrier, redriveGroup()));
        return queues.redrive(queue, letters, resume, steps);
    }

    private CommittedRedrives redriveGroup() {
        return new CommittedRedrives(groups, member.peers());
    }

    /** Empty while there is no controller. */
    CompletableFuture<Optional<Long>> producerId() {
        return producerIds.next().handle((id, failure) -> Optional.ofNullable(id));
    }

    GroupCoordination groups() {
        return groups;
    }

    TransactionCoordination transactions() {
        return transactions;
    }

    QueueLeaders queues() {
        return queues;
    }

    ShareGroups shareGroups() {
        return new ShareGroups(groups, queues);
    }

    BrokerRestores restores() {
        return restores;
    }

    SimProcess process() {
        return process;
    }
}
