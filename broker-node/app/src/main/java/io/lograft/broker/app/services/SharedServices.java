package io.lograft.broker.app.services;

import io.lograft.broker.api.quorum.QuorumMessages;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.GroupConfig;
import io.lograft.broker.app.config.TransactionConfig;
import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.cluster.BlockProducerIds;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.service.GroupCoordination;
import io.lograft.broker.queue.runtime.QueueLeaders;
import io.lograft.broker.queue.runtime.QueueSettings;
import io.lograft.broker.queue.service.QueueNames;
import io.lograft.broker.queue.service.ShareGroups;
import io.lograft.broker.remote.read.RemoteReads;
import io.lograft.broker.service.LeaderDeletions;
import io.lograft.broker.service.LeaderWaits;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.LocalReplicas;
import io.lograft.broker.service.NewLeaders;
import io.lograft.broker.service.PartitionChanges;
import io.lograft.broker.service.ProduceIntake;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.ProducerIds;
import io.lograft.broker.service.SchemaValidation;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.broker.service.quorum.QuorumReader;
import io.lograft.broker.service.read.PartitionReader;
import io.lograft.broker.service.read.ReadBuffers;
import io.lograft.broker.service.read.ReadJudge;
import io.lograft.broker.transaction.runtime.TransactionCoordinators;
import io.lograft.broker.transaction.service.TransactionCoordination;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.InternalTopic;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** The services for the clients of every protocol; made once for a broker. */
public record SharedServices(
        NodeState state,
        LocalReplicas replicas,
        LeaderWaits leaderWaits,
        LeaderDeletions deletions,
        ProduceIntake.Environment intakes,
        ProduceLimits limits,
        ProducerIds producerIds,
        PartitionReader reader,
        LeaderOffsets offsets,
        GroupCoordination groups,
        TransactionCoordination transactions,
        TransactionCoordinators transactionCoordinators,
        QueueLeaders queues,
        PartitionChanges changes,
        QuorumReader quorum) {
    private static final long PRODUCE_IN_FLIGHT_BYTES = 64L << 20;
    private static final long QUEUE_BYTES_MIN = 16L << 20;
    private static final long READ_CACHE_BYTES_MIN = 8L << 20;
    private static final long PRODUCE_TIMEOUT_MS = 30_000;
    private static final long PRODUCE_TIMEOUT_MS_MAX = 300_000;

    public static SharedServices of(
            NodeServices.Parts parts,
            NodeServices.Threads threads,
            RemoteReads remote,
            Supplier<SchemaValidation> schemas,
            BiPredicate<String, String> mayRead) {
        BrokerSession session = parts.session();

        NodeState state = NodeState.of(parts.config(), session);
        LeadershipBarrier barrier = new WitnessedBarrier(
                () -> session.barrier().thenAccept(index -> {}), state, WitnessedBarrier.over(parts.peers()));
        LeaderOffsets offsets = new LeaderOffsets(
                parts.registry(),
                parts.facts(),
                barrier,
                partition -> partition.diskThreads().searches(),
                remote.times());
        ProducerIds producerIds = new BlockProducerIds(state.self(), session)::next;
        CoordinatorTopic offsetsTopic = offsetsTopic(parts);
        TransactionCoordinators transactions = TransactionCoordinators.attach(
                new TransactionCoordinators.Cluster(
                        state.self(),
                        session::image,
                        barrier::pass,
                        parts.peers(),
                        transactionsTopic(parts),
                        offsetsTopic),
                parts.clients().coordinating(),
                parts.config().transactions().settings());
        ProduceIntake.Environment intakes =
                new ProduceIntake.Environment(parts.registry(), parts.facts(), threads.codec(), schemas);
        PartitionReader reader = new PartitionReader(
                parts.registry(),
                parts.facts(),
                new ReadJudge(parts.facts(), barrier),
                offsets,
                remote,
                new ReadBuffers(READ_CACHE_BYTES_MIN + MemoryUse.READ_CACHE.bytesOfThisProcess()));
        GroupCoordination groups = new GroupCoordination(parts.coordinators(), offsetsTopic, barrier);
        return new SharedServices(
                state,
                new LocalReplicas(parts.registry(), parts.facts()),
                NewLeaders.attach(state, parts.registry(), barrier, threads.metadata()),
                new LeaderDeletions(state, parts.registry(), parts.facts(), barrier),
                intakes,
                limits(parts.config()),
                producerIds,
                reader,
                offsets,
                groups,
                new TransactionCoordination(
                        transactions, parts.coordinators(), parts.registry(), producerIds, session::image),
                transactions,
                queues(
                        parts,
                        new QueueSettings(parts.settings()::startedWith, mayRead),
                        QueueNames.of(groups, offsetsTopic),
                        new QueueLeaders.Local(
                                intakes,
                                reader,
                                offsets,
                                threads.queue(),
                                Math.max(QUEUE_BYTES_MIN, MemoryUse.QUEUES.bytesOfThisProcess()))),
                new PartitionChanges(state, parts.clientCommands(), parts.policies()),
                new QuorumReader(new QuorumFacts(parts), QuorumMessages.over(parts.peers())));
    }

    private static CoordinatorTopic offsetsTopic(NodeServices.Parts parts) {
        GroupConfig config = parts.config().groups();
        return new CoordinatorTopic(
                InternalTopic.OFFSETS,
                parts.session()::image,
                parts.session()::submit,
                new CoordinatorTopic.Settings(
                        config.partitionCount(),
                        config.replicationFactor(),
                        config.segmentBytes(),
                        parts.config().topics()));
    }

    private static CoordinatorTopic transactionsTopic(NodeServices.Parts parts) {
        TransactionConfig config = parts.config().transactions();
        return new CoordinatorTopic(
                InternalTopic.TRANSACTIONS,
                parts.session()::image,
                parts.session()::submit,
                new CoordinatorTopic.Settings(
                        config.partitionCount(),
                        config.replicationFactor(),
                        config.segmentBytes(),
                        parts.config().topics()));
    }

    public ShareGroups shareGroups() {
        return new ShareGroups(groups, queues);
    }

    private static QueueLeaders queues(
            NodeServices.Parts parts, QueueSettings settings, QueueNames names, QueueLeaders.Local local) {
        BrokerSession session = parts.session();

        CoordinatorTopic topic = new CoordinatorTopic(
                InternalTopic.QUEUES,
                session::image,
                session::submit,
                new CoordinatorTopic.Settings(
                        settings.ofBroker(QueueSettingTable.SHARE_STATE_PARTITIONS),
                        settings.ofBroker(QueueSettingTable.SHARE_STATE_REPLICATION),
                        settings.ofBroker(QueueSettingTable.SHARE_STATE_SEGMENT_BYTES),
                        parts.config().topics()));
        QueueLeaders queues = QueueLeaders.attach(
                new QueueLeaders.Cluster(
                        parts.config().brokerId(),
                        session::image,
                        parts.peers(),
                        topic,
                        names,
                        parts.deadLetterTopics()::topicAdded),
                local,
                settings);
        session.addListener(queues::imageChanged);
        return queues;
    }

    private static ProduceLimits limits(BrokerConfig config) {
        return new ProduceLimits(
                config.storage().produce().batchBytesMax(),
                PRODUCE_IN_FLIGHT_BYTES,
                PRODUCE_TIMEOUT_MS,
                PRODUCE_TIMEOUT_MS_MAX);
    }
}
