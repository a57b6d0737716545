package io.lograft.broker.kafka;

import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.kafka.admin.AlterConfigsHandlers;
import io.lograft.broker.kafka.admin.AutoTopicCreator;
import io.lograft.broker.kafka.admin.DescribeConfigsHandler;
import io.lograft.broker.kafka.admin.GroupConfigGuard;
import io.lograft.broker.kafka.admin.ListConfigResourcesHandler;
import io.lograft.broker.kafka.admin.LogDirHandlers;
import io.lograft.broker.kafka.admin.MetadataCommandBatchFactory;
import io.lograft.broker.kafka.admin.PartitionAdminHandlers;
import io.lograft.broker.kafka.admin.RecordDeletionHandler;
import io.lograft.broker.kafka.admin.TopicHandlers;
import io.lograft.broker.kafka.admin.UnregisterBrokerHandler;
import io.lograft.broker.kafka.cluster.ApiVersionsHandler;
import io.lograft.broker.kafka.cluster.DescribeClusterHandler;
import io.lograft.broker.kafka.cluster.DescribeQuorumHandler;
import io.lograft.broker.kafka.cluster.DescribeTopicPartitionsHandler;
import io.lograft.broker.kafka.cluster.MetadataHandler;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.fetch.FetchHandler;
import io.lograft.broker.kafka.fetch.FetchMemoryLimiter;
import io.lograft.broker.kafka.fetch.ListOffsetsHandler;
import io.lograft.broker.kafka.fetch.OffsetForLeaderEpochHandler;
import io.lograft.broker.kafka.group.ClassicMembershipHandlers;
import io.lograft.broker.kafka.group.ConsumerGroupDescribeHandler;
import io.lograft.broker.kafka.group.FindCoordinatorHandler;
import io.lograft.broker.kafka.group.GroupAdminHandlers;
import io.lograft.broker.kafka.group.GroupOffsetHandlers;
import io.lograft.broker.kafka.group.KafkaConsumerHeartbeatHandler;
import io.lograft.broker.kafka.group.OffsetDeletionHandler;
import io.lograft.broker.kafka.group.ShareGroupDeletion;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.produce.DescribeProducersHandler;
import io.lograft.broker.kafka.produce.InitProducerIdHandler;
import io.lograft.broker.kafka.produce.ProduceHandler;
import io.lograft.broker.kafka.security.AclHandlers;
import io.lograft.broker.kafka.security.KafkaRequestAuthorizer;
import io.lograft.broker.kafka.security.QuotaHandlers;
import io.lograft.broker.kafka.security.ScramCredentialHandlers;
import io.lograft.broker.kafka.transaction.TransactionAdminHandlers;
import io.lograft.broker.kafka.transaction.TransactionalProducerHandlers;
import io.lograft.broker.kafka.transaction.TxnOffsetCommitHandler;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.service.DynamicConfigService;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.broker.service.LogDirectoryAdminOperations;
import io.lograft.broker.service.PartitionAdminService;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.ProducerIdAllocator;
import io.lograft.broker.service.RecordDeletionService;
import io.lograft.broker.service.TimedMetadataCommandSubmitter;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.quorum.QuorumDescriber;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Maps each API key of Kafka's protocol to its handler. A broker adds the handlers in sets, such as writes or reads,
 * each set with the services that it uses, and gives the table to its {@link KafkaRequestDispatcher}. Not thread-safe.
 */
public final class KafkaHandlerTable {
    private final Map<ApiKeys, KafkaRequestHandler> handlers = new EnumMap<>(ApiKeys.class);
    private final KafkaMetadataView cluster;
    private final MetadataCommandBatchFactory batches;
    private final ProduceLimits limits;
    private final FetchMemoryLimiter fetchMemory;
    private final BrokerMetrics metrics;
    private final Map<ApiKeys, KafkaRequestAuthorizer.Rule> addedRules = new EnumMap<>(ApiKeys.class);
    private final Map<String, Short> addedFeatures = new HashMap<>();
    private ShareGroupDeletion shareGroupDeletion = ShareGroupDeletion.MISSING;
    private GroupConfigGuard groupConfigGuard = GroupConfigGuard.MISSING;

    /**
     * Creates an empty table.
     *
     * @param controller submits the metadata changes of admin requests
     * @param fetchMemory the memory for the records of all fetches and share fetches
     */
    public KafkaHandlerTable(
            KafkaMetadataView cluster,
            TimedMetadataCommandSubmitter controller,
            ProduceLimits limits,
            FetchMemoryLimiter fetchMemory,
            BrokerMetrics metrics) {
        this.cluster = cluster;
        this.batches = new MetadataCommandBatchFactory(cluster, controller, limits);
        this.limits = limits;
        this.fetchMemory = fetchMemory;
        this.metrics = metrics;
        metrics.register(Metric.MEMORY_USED, MemoryBudgetCategory.KAFKA_FETCHES.label(), fetchMemory::heldBytes);
    }

    public KafkaHandlerTable addWrites(
            ProduceBatchDispatcher.Environment intakes,
            LocalReplicaDescriber replicas,
            RecordDeletionService deletions) {
        handlers.put(ApiKeys.PRODUCE, new ProduceHandler(cluster, intakes, limits));
        handlers.put(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(cluster, replicas));
        handlers.put(ApiKeys.DELETE_RECORDS, new RecordDeletionHandler(cluster, deletions, limits));
        return this;
    }

    /** Adds fetches and offset lookups. Fetches run on {@code readers}, which they never block. */
    public KafkaHandlerTable addReads(
            PartitionFetchCursorFactory reader, LeaderOffsetLookup offsets, EventLoopGroup readers) {
        handlers.put(
                ApiKeys.FETCH,
                new FetchHandler(new FetchHandler.Environment(cluster, reader, fetchMemory, metrics), readers));
        handlers.put(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(cluster, offsets));
        handlers.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(cluster, offsets));
        return this;
    }

    public KafkaHandlerTable addCoordinators(
            GroupCoordinatorService groups,
            TransactionCoordinatorService transactions,
            ProducerIdAllocator producerIds) {
        GroupAdminHandlers admin = new GroupAdminHandlers(groups, group -> shareGroupDeletion.delete(group));
        handlers.put(ApiKeys.FIND_COORDINATOR, new FindCoordinatorHandler(cluster, groups, transactions));
        handlers.put(ApiKeys.LIST_GROUPS, admin::list);
        handlers.put(ApiKeys.DESCRIBE_GROUPS, admin::describe);
        handlers.put(ApiKeys.DELETE_GROUPS, admin::delete);
        addGroups(groups);
        addTransactions(transactions, producerIds);
        return this;
    }

    private void addGroups(GroupCoordinatorService groups) {
        ClassicMembershipHandlers membership = new ClassicMembershipHandlers(groups);
        GroupOffsetHandlers offsets = new GroupOffsetHandlers(cluster, groups);
        handlers.put(ApiKeys.JOIN_GROUP, membership::join);
        handlers.put(ApiKeys.SYNC_GROUP, membership::sync);
        handlers.put(ApiKeys.HEARTBEAT, membership::heartbeat);
        handlers.put(ApiKeys.LEAVE_GROUP, membership::leave);
        handlers.put(ApiKeys.CONSUMER_GROUP_HEARTBEAT, new KafkaConsumerHeartbeatHandler(cluster, groups));
        handlers.put(ApiKeys.OFFSET_COMMIT, offsets::commit);
        handlers.put(ApiKeys.OFFSET_FETCH, offsets::fetch);
        handlers.put(ApiKeys.OFFSET_DELETE, new OffsetDeletionHandler(cluster, groups));
        handlers.put(ApiKeys.CONSUMER_GROUP_DESCRIBE, new ConsumerGroupDescribeHandler(cluster, groups));
    }

    private void addTransactions(TransactionCoordinatorService transactions, ProducerIdAllocator producerIds) {
        TransactionalProducerHandlers producers = new TransactionalProducerHandlers(cluster, transactions);
        TransactionAdminHandlers tools = new TransactionAdminHandlers(cluster, transactions);
        handlers.put(ApiKeys.INIT_PRODUCER_ID, new InitProducerIdHandler(producerIds, producers));
        handlers.put(ApiKeys.ADD_PARTITIONS_TO_TXN, producers::addPartitions);
        handlers.put(ApiKeys.ADD_OFFSETS_TO_TXN, producers::addOffsets);
        handlers.put(ApiKeys.TXN_OFFSET_COMMIT, new TxnOffsetCommitHandler(cluster, transactions));
        handlers.put(ApiKeys.END_TXN, producers::end);
        handlers.put(ApiKeys.LIST_TRANSACTIONS, tools::list);
        handlers.put(ApiKeys.DESCRIBE_TRANSACTIONS, tools::describe);
        handlers.put(ApiKeys.WRITE_TXN_MARKERS, tools::abort);
    }

    public KafkaHandlerTable addTopics(
            TopicAdminService changes, EffectiveSettingResolver sources, boolean autoCreatesTopics) {
        AutoTopicCreator creation = new AutoTopicCreator(changes, batches, autoCreatesTopics);
        TopicHandlers topics =
                new TopicHandlers(cluster, changes, batches, new DescribeConfigsHandler(cluster, sources));
        handlers.put(ApiKeys.METADATA, new MetadataHandler(cluster, creation));
        handlers.put(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, new DescribeTopicPartitionsHandler(cluster));
        handlers.put(ApiKeys.CREATE_TOPICS, topics::create);
        handlers.put(ApiKeys.DELETE_TOPICS, topics::delete);
        handlers.put(ApiKeys.CREATE_PARTITIONS, topics::addPartitions);
        return this;
    }

    public KafkaHandlerTable addConfigs(
            TopicAdminService topics, DynamicConfigService changes, EffectiveSettingResolver sources) {
        AlterConfigsHandlers settings = new AlterConfigsHandlers(
                cluster,
                topics,
                batches,
                changes,
                sources,
                (caller, change, submission) -> groupConfigGuard.change(caller, change, submission));
        handlers.put(ApiKeys.DESCRIBE_CONFIGS, new DescribeConfigsHandler(cluster, sources));
        handlers.put(ApiKeys.LIST_CONFIG_RESOURCES, new ListConfigResourcesHandler(cluster));
        handlers.put(ApiKeys.ALTER_CONFIGS, settings::replace);
        handlers.put(ApiKeys.INCREMENTAL_ALTER_CONFIGS, settings::change);
        return this;
    }

    public KafkaHandlerTable addClusterAdmin(
            PartitionAdminService changes, QuorumDescriber quorum, LogDirectoryAdminOperations logDirectories) {
        PartitionAdminHandlers partitions = new PartitionAdminHandlers(cluster, changes, batches);
        LogDirHandlers directories = new LogDirHandlers(cluster, logDirectories);
        handlers.put(ApiKeys.DESCRIBE_CLUSTER, new DescribeClusterHandler(cluster));
        handlers.put(ApiKeys.UNREGISTER_BROKER, new UnregisterBrokerHandler(changes));
        handlers.put(ApiKeys.DESCRIBE_QUORUM, new DescribeQuorumHandler(quorum));
        handlers.put(ApiKeys.ELECT_LEADERS, partitions::elect);
        handlers.put(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, partitions::reassign);
        handlers.put(ApiKeys.LIST_PARTITION_REASSIGNMENTS, partitions::listMoves);
        handlers.put(ApiKeys.DESCRIBE_LOG_DIRS, directories::describe);
        handlers.put(ApiKeys.ALTER_REPLICA_LOG_DIRS, directories::move);
        return this;
    }

    public KafkaHandlerTable addSecurity(UserAclQuotaChangeService changes) {
        AclHandlers rules = new AclHandlers(cluster, changes);
        ScramCredentialHandlers passwords = new ScramCredentialHandlers(cluster, changes);
        QuotaHandlers quotas = new QuotaHandlers(cluster, changes);
        handlers.put(
                ApiKeys.SASL_HANDSHAKE,
                call -> call.connection().authenticator().handshake(call));
        handlers.put(
                ApiKeys.SASL_AUTHENTICATE,
                call -> call.connection().authenticator().authenticate(call));
        handlers.put(ApiKeys.DESCRIBE_ACLS, rules::describe);
        handlers.put(ApiKeys.CREATE_ACLS, rules::create);
        handlers.put(ApiKeys.DELETE_ACLS, rules::delete);
        handlers.put(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, passwords::describe);
        handlers.put(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, passwords::alter);
        handlers.put(ApiKeys.DESCRIBE_CLIENT_QUOTAS, quotas::describe);
        handlers.put(ApiKeys.ALTER_CLIENT_QUOTAS, quotas::alter);
        return this;
    }

    /** Adds a request type that an option serves, with the rule that says who may send it. Call it after the core's sets. */
    public void add(ApiKeys api, KafkaRequestAuthorizer.Rule rule, KafkaRequestHandler handler) {
        if (handlers.putIfAbsent(api, handler) != null) {
            throw new IllegalArgumentException(api.name + " has two handlers");
        }
        addedRules.put(api, rule);
    }

    /** Adds a feature that {@code ApiVersions} announces. */
    public void addFeature(String name, short level) {
        addedFeatures.put(name, level);
    }

    public void deleteShareGroupsWith(ShareGroupDeletion deletion) {
        shareGroupDeletion = deletion;
    }

    public void guardGroupConfigsWith(GroupConfigGuard guard) {
        groupConfigGuard = guard;
    }

    public KafkaMetadataView cluster() {
        return cluster;
    }

    public FetchMemoryLimiter fetchMemory() {
        return fetchMemory;
    }

    public BrokerMetrics metrics() {
        return metrics;
    }

    Map<ApiKeys, KafkaRequestAuthorizer.Rule> addedRules() {
        return new EnumMap<>(addedRules);
    }

    /** Returns the added handlers, and that of {@code ApiVersions}, which announces them. */
    Map<ApiKeys, KafkaRequestHandler> toMap() {
        Set<ApiKeys> served = EnumSet.of(ApiKeys.API_VERSIONS);
        served.addAll(handlers.keySet());
        Map<ApiKeys, KafkaRequestHandler> all = new EnumMap<>(handlers);
        all.put(ApiKeys.API_VERSIONS, new ApiVersionsHandler(cluster, Set.copyOf(served), addedFeatures));
        return all;
    }
}
