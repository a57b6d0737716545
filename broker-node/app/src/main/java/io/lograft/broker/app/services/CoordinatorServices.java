package io.lograft.broker.app.services;

import io.lograft.broker.app.config.GroupConfig;
import io.lograft.broker.app.config.TransactionConfig;
import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.cluster.BlockProducerIds;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.service.GroupCoordination;
import io.lograft.broker.queue.runtime.QueueLeaders;
import io.lograft.broker.queue.runtime.QueueSettings;
import io.lograft.broker.queue.service.QueueNames;
import io.lograft.broker.queue.service.ShareGroups;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.ProducerIds;
import io.lograft.broker.transaction.runtime.TransactionCoordinators;
import io.lograft.broker.transaction.service.TransactionCoordination;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;
import java.util.function.BiPredicate;

/** Creates this broker's services for groups, transactions and queues. All protocols share one instance. */
public final class CoordinatorServices {
    private static final long QUEUE_BYTES_MIN = 16L << 20;

    private final ProducerIds producerIds;
    private final GroupCoordination groups;
    private final TransactionCoordinators transactionCoordinators;
    private final TransactionCoordination transactions;
    private final QueueLeaders queues;

    /**
     * Creates the services, which must happen before the first replica runs.
     *
     * @param mayRead tests whether a user may read a topic
     */
    public CoordinatorServices(
            NodeServices.Parts parts,
            PartitionServices partitions,
            EventLoopGroup queueLoops,
            BiPredicate<String, String> mayRead) {
        BrokerSession session = parts.session();
        BrokerId self = parts.config().brokerId();
        LeadershipBarrier barrier = partitions.barrier();
        CoordinatorTopic offsetsTopic = offsetsTopic(parts);
        producerIds = new BlockProducerIds(self, session)::next;
        groups = new GroupCoordination(parts.coordinators(), offsetsTopic, barrier);
        transactionCoordinators = TransactionCoordinators.attach(
                new TransactionCoordinators.Cluster(
                        self, session::image, barrier::pass, parts.peers(), transactionsTopic(parts), offsetsTopic),
                parts.clients().coordinating(),
                parts.config().transactions().settings());
        transactions = new TransactionCoordination(
                transactionCoordinators, parts.coordinators(), parts.registry(), producerIds, session::image);
        queues = attachQueues(
                parts,
                new QueueSettings(parts.settings()::startedWith, mayRead),
                QueueNames.of(groups, offsetsTopic),
                new QueueLeaders.Local(
                        partitions.intakes(),
                        partitions.reader(),
                        partitions.offsets(),
                        queueLoops,
                        Math.max(QUEUE_BYTES_MIN, MemoryUse.QUEUES.bytesOfThisProcess())));
    }

    public ProducerIds producerIds() {
        return producerIds;
    }

    public GroupCoordination groups() {
        return groups;
    }

    public TransactionCoordinators transactionCoordinators() {
        return transactionCoordinators;
    }

    public TransactionCoordination transactions() {
        return transactions;
    }

    public QueueLeaders queues() {
        return queues;
    }

    public ShareGroups shareGroups() {
        return new ShareGroups(groups, queues);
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

    private static QueueLeaders attachQueues(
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
}
