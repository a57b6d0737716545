package io.lograft.broker.app.services;

import io.lograft.broker.cluster.BrokerProducerIdAllocator;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.runtime.PeerLogStartLookup;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.group.service.MissingOffsetResolver;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.ProducerIdAllocator;
import io.lograft.broker.transaction.TransactionSettings;
import io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.TransactionSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;

/** Creates this broker's services for groups and transactions. All protocols share one instance. */
public final class CoordinatorServices {

    private final ProducerIdAllocator producerIds;
    private final GroupCoordinatorService groups;
    private final TransactionCoordinatorRuntime transactionCoordinators;
    private final TransactionCoordinatorService transactions;
    private final CoordinatorTopic offsetsTopic;

    /** Creates the services, which must happen before the first replica runs. */
    public CoordinatorServices(GrpcServiceFactory.Parts parts, ProduceAndFetchServices partitions) {
        BrokerSession session = parts.session();
        BrokerId self = parts.config().brokerId();
        FreshMetadataBarrier barrier = partitions.barrier();
        offsetsTopic = offsetsTopic(parts);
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

    /** The topic whose leaders coordinate the groups. */
    public CoordinatorTopic offsetsTopic() {
        return offsetsTopic;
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
}
