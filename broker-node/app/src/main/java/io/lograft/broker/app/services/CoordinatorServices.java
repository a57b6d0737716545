package io.lograft.broker.app.services;

import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.cluster.BrokerProducerIdAllocator;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.runtime.PeerLogStartLookup;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.group.service.MissingOffsetResolver;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.queue.runtime.QueueSettingsResolver;
import io.lograft.broker.queue.service.QueueExistenceChecker;
import io.lograft.broker.queue.service.ShareGroupService;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.ProducerIdAllocator;
import io.lograft.broker.transaction.TransactionSettings;
import io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.TransactionSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;

/** Creates this broker's services for groups, transactions and queues. All protocols share one instance. */
public final class CoordinatorServices {

    private final ProducerIdAllocator producerIds;
    private final GroupCoordinatorService groups;
    private final TransactionCoordinatorRuntime transactionCoordinators;
    private final TransactionCoordinatorService transactions;
    private final BrokerQueueService queues;

    /** Creates the services, which must happen before the first replica runs. */
    public CoordinatorServices(
            GrpcServiceFactory.Parts parts,
            ProduceAndFetchServices partitions,
            EventLoopGroup queueLoops,
            QueueSettingsResolver.DeadLetterCheck deadLetters) {
        BrokerSession session = parts.session();
        BrokerId self = parts.config().brokerId();
        FreshMetadataBarrier barrier = partitions.barrier();
        CoordinatorTopic offsetsTopic = offsetsTopic(parts);
        producerIds = new BrokerProducerIdAllocator(self, session)::next;
        groups = new GroupCoordinatorService(
                parts.coordinators(),
                offsetsTopic,
                barrier,
                new MissingOffsetResolver(
                        session::image, System::currentTimeMillis, new PeerLogStartLookup(parts.peers())));
        transactionCoordinators = TransactionCoordinatorRuntime.attach(
                new TransactionCoordinatorRuntime.Cluster(
                        self, session::image, barrier::pass, parts.peers(), transactionsTopic(parts), offsetsTopic),
                parts.clients().coordinating(),
                TransactionSettings.of(parts.settings().atStart()),
                parts.config().transactionalIds());
        transactions = new TransactionCoordinatorService(
                transactionCoordinators, parts.coordinators(), parts.registry(), producerIds, session::image);
        queues = attachQueues(
                parts,
                new QueueSettingsResolver(parts.settings().atStart(), deadLetters),
                QueueExistenceChecker.of(groups, offsetsTopic),
                new BrokerQueueService.Local(
                        partitions.intakes(),
                        partitions.reader(),
                        partitions.offsets(),
                        queueLoops,
                        parts.config().heap().plan().bytes(MemoryBudgetCategory.QUEUES)));
    }

    public ProducerIdAllocator producerIds() {
        return producerIds;
    }

    public GroupCoordinatorService groups() {
        return groups;
    }

    public TransactionCoordinatorRuntime transactionCoordinators() {
        return transactionCoordinators;
    }

    public TransactionCoordinatorService transactions() {
        return transactions;
    }

    public BrokerQueueService queues() {
        return queues;
    }

    public ShareGroupService shareGroups() {
        return new ShareGroupService(groups, queues);
    }

    private static CoordinatorTopic offsetsTopic(GrpcServiceFactory.Parts parts) {
        BrokerSettings settings = parts.settings().atStart();
        return new CoordinatorTopic(
                InternalTopic.OFFSETS,
                parts.session()::image,
                parts.session()::submit,
                new CoordinatorTopic.Settings(
                        settings.get(GroupSettingTable.OFFSETS_PARTITIONS),
                        settings.get(GroupSettingTable.OFFSETS_REPLICATION),
                        settings.get(GroupSettingTable.OFFSETS_SEGMENT_BYTES),
                        parts.config().topics()));
    }

    private static CoordinatorTopic transactionsTopic(GrpcServiceFactory.Parts parts) {
        BrokerSettings settings = parts.settings().atStart();
        return new CoordinatorTopic(
                InternalTopic.TRANSACTIONS,
                parts.session()::image,
                parts.session()::submit,
                new CoordinatorTopic.Settings(
                        settings.get(TransactionSettingTable.TRANSACTION_STATE_PARTITIONS),
                        settings.get(TransactionSettingTable.TRANSACTION_STATE_REPLICATION),
                        settings.get(TransactionSettingTable.TRANSACTION_STATE_SEGMENT_BYTES),
                        parts.config().topics()));
    }

    private static BrokerQueueService attachQueues(
            GrpcServiceFactory.Parts parts,
            QueueSettingsResolver settings,
            QueueExistenceChecker names,
            BrokerQueueService.Local local) {
        BrokerSession session = parts.session();
        BrokerSettings ofBroker = parts.settings().atStart();

        CoordinatorTopic topic = new CoordinatorTopic(
                InternalTopic.QUEUES,
                session::image,
                session::submit,
                new CoordinatorTopic.Settings(
                        ofBroker.get(QueueSettingTable.SHARE_STATE_PARTITIONS),
                        ofBroker.get(QueueSettingTable.SHARE_STATE_REPLICATION),
                        ofBroker.get(QueueSettingTable.SHARE_STATE_SEGMENT_BYTES),
                        parts.config().topics()));
        BrokerQueueService queues = BrokerQueueService.attach(
                new BrokerQueueService.Cluster(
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
