package io.lograft.broker.kafka;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.Mechanisms;
import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.group.service.GroupCoordination;
import io.lograft.broker.kafka.admin.ConfigDescriptions;
import io.lograft.broker.kafka.admin.ConfigHandlers;
import io.lograft.broker.kafka.admin.ConfigOwners;
import io.lograft.broker.kafka.admin.LogDirHandlers;
import io.lograft.broker.kafka.admin.PartitionHandlers;
import io.lograft.broker.kafka.admin.RecordDeletionHandler;
import io.lograft.broker.kafka.admin.RequestBatches;
import io.lograft.broker.kafka.admin.TopicCreation;
import io.lograft.broker.kafka.admin.TopicHandlers;
import io.lograft.broker.kafka.admin.UnregisterBrokerHandler;
import io.lograft.broker.kafka.cluster.ApiVersionsHandler;
import io.lograft.broker.kafka.cluster.ClusterHandler;
import io.lograft.broker.kafka.cluster.MetadataHandler;
import io.lograft.broker.kafka.cluster.QuorumHandler;
import io.lograft.broker.kafka.cluster.TopicDescriptions;
import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.ConnectionSetup;
import io.lograft.broker.kafka.connection.RequestCosts;
import io.lograft.broker.kafka.connection.RequestHandler;
import io.lograft.broker.kafka.connection.SignIn;
import io.lograft.broker.kafka.connection.UnreadableRequestException;
import io.lograft.broker.kafka.fetch.EpochEndsHandler;
import io.lograft.broker.kafka.fetch.FetchHandler;
import io.lograft.broker.kafka.fetch.FetchMemory;
import io.lograft.broker.kafka.fetch.OffsetsHandler;
import io.lograft.broker.kafka.group.ConsumerGroupDescriptions;
import io.lograft.broker.kafka.group.ConsumerHeartbeatHandler;
import io.lograft.broker.kafka.group.CoordinatorHandler;
import io.lograft.broker.kafka.group.GroupAdminHandlers;
import io.lograft.broker.kafka.group.GroupOffsetHandlers;
import io.lograft.broker.kafka.group.MembershipHandlers;
import io.lograft.broker.kafka.group.OffsetDeletionHandler;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.NamedPartitions;
import io.lograft.broker.kafka.produce.ProduceHandler;
import io.lograft.broker.kafka.produce.ProducerIdHandler;
import io.lograft.broker.kafka.produce.ProducersHandler;
import io.lograft.broker.kafka.security.AclHandlers;
import io.lograft.broker.kafka.security.AuthorizedOperations;
import io.lograft.broker.kafka.security.Denials;
import io.lograft.broker.kafka.security.QuotaHandlers;
import io.lograft.broker.kafka.security.RequestRules;
import io.lograft.broker.kafka.security.ScramHandlers;
import io.lograft.broker.kafka.share.ShareMemberHandlers;
import io.lograft.broker.kafka.share.ShareOffsetHandlers;
import io.lograft.broker.kafka.share.ShareRecordHandlers;
import io.lograft.broker.kafka.transaction.TransactionAdminHandlers;
import io.lograft.broker.kafka.transaction.TransactionHandlers;
import io.lograft.broker.kafka.transaction.TransactionOffsetsHandler;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.queue.service.DeadLetterGuard;
import io.lograft.broker.queue.service.DeadLetterTopics;
import io.lograft.broker.queue.service.ShareGroups;
import io.lograft.broker.service.AccessChanges;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.DirectoryOperations;
import io.lograft.broker.service.LeaderDeletions;
import io.lograft.broker.service.LeaderWaits;
import io.lograft.broker.service.LocalReplicas;
import io.lograft.broker.service.PartitionChanges;
import io.lograft.broker.service.ProduceIntake;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.ProducerIds;
import io.lograft.broker.service.RuntimeChanges;
import io.lograft.broker.service.SettingSources;
import io.lograft.broker.service.TimedSubmitter;
import io.lograft.broker.service.TopicChanges;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.broker.service.quorum.QuorumReader;
import io.lograft.broker.service.read.PartitionReader;
import io.lograft.broker.transaction.service.TransactionCoordination;
import io.lograft.broker.transport.BrokerTls;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.image.BrokerImage;
import io.netty.channel.Channel;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;

/** Serves all requests that are known, for all listeners of a broker. Safe for use by several threads. */
public final class KafkaService {

    private final Map<ApiKeys, RequestHandler> handlers = new EnumMap<>(ApiKeys.class);
    private final ConnectionSetup connections;
    private final KafkaCluster cluster;
    private final RequestBatches batches;
    private final Security security;
    private final LeaderWaits leaderWaits;

    /** The changes of topics that clients may ask for. */
    public record Topics(TopicChanges changes, TimedSubmitter controller, boolean areMadeWhenUsed) {}

    /** The services that change settings and describe them. */
    public record Settings(RuntimeChanges changes, SettingSources sources, DeadLetterTopics deadLetterTopics) {}

    /** The services for sign-ins and for changes of rights. */
    public record Security(Mechanisms mechanisms, Optional<BrokerTls> tls, AccessChanges changes) {}

    /** The parts of the broker that serve, whatever the protocol. */
    public record Parts(
            ClusterState state,
            Function<BrokerImage, List<BrokerAddress>> listeners,
            LocalReplicas replicas,
            LeaderWaits leaderWaits,
            ProduceIntake.Environment intakes,
            ProduceLimits limits,
            ProducerIds producerIds,
            PartitionReader reader,
            LeaderOffsets offsets,
            LeaderDeletions deletions,
            GroupCoordination groups,
            ShareGroups shareGroups,
            TransactionCoordination transactions,
            PartitionChanges changes,
            QuorumReader quorum,
            DirectoryOperations directories,
            Topics topics,
            Settings settings,
            Security security,
            BrokerMetrics metrics) {}

    /**
     * Serves with these parts.
     *
     * @param readers where fetches run, which may wait for the disk
     */
    public KafkaService(Parts parts, EventLoopGroup readers) {
        this(
                parts,
                readers,
                MemoryUse.KAFKA_REQUESTS.bytesOfThisProcess(),
                MemoryUse.KAFKA_FETCHES.bytesOfThisProcess());
    }

    /** With so much memory for requests, and for fetched records. */
    public KafkaService(Parts parts, EventLoopGroup readers, long requestBytes, long fetchBytes) {
        this.security = parts.security();
        this.leaderWaits = parts.leaderWaits();
        this.connections = new ConnectionSetup(requestBytes, security.mechanisms(), security.tls());
        this.cluster = new KafkaCluster(parts.state(), parts.listeners());
        this.batches = new RequestBatches(cluster, parts.topics().controller(), parts.limits());
        TopicCreation creation = new TopicCreation(
                parts.topics().changes(), batches, parts.topics().areMadeWhenUsed());
        FetchMemory fetchMemory = new FetchMemory(fetchBytes);
        handlers.put(ApiKeys.METADATA, new MetadataHandler(cluster, creation));
        handlers.put(ApiKeys.PRODUCE, new ProduceHandler(cluster, parts.intakes(), parts.limits()));
        handlers.put(ApiKeys.DESCRIBE_PRODUCERS, new ProducersHandler(cluster, parts.replicas()));
        handlers.put(
                ApiKeys.FETCH,
                new FetchHandler(
                        new FetchHandler.Environment(cluster, parts.reader(), fetchMemory, parts.metrics()), readers));
        handlers.put(ApiKeys.LIST_OFFSETS, new OffsetsHandler(cluster, parts.offsets()));
        handlers.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new EpochEndsHandler(cluster, parts.offsets()));
        handlers.put(ApiKeys.FIND_COORDINATOR, new CoordinatorHandler(cluster, parts.groups(), parts.transactions()));
        addGroups(parts.groups());
        addShareGroups(parts, fetchMemory);
        addTransactions(parts);
        addAdministration(parts);
        addSecurity();
        handlers.put(
                ApiKeys.API_VERSIONS,
                new ApiVersionsHandler(cluster, Set.copyOf(served()), parts.transactions()::isAvailable));
    }

    private void addGroups(GroupCoordination groups) {
        MembershipHandlers membership = new MembershipHandlers(groups);
        GroupOffsetHandlers offsets = new GroupOffsetHandlers(cluster, groups);
        handlers.put(ApiKeys.JOIN_GROUP, membership::join);
        handlers.put(ApiKeys.SYNC_GROUP, membership::sync);
        handlers.put(ApiKeys.HEARTBEAT, membership::heartbeat);
        handlers.put(ApiKeys.LEAVE_GROUP, membership::leave);
        handlers.put(ApiKeys.CONSUMER_GROUP_HEARTBEAT, new ConsumerHeartbeatHandler(cluster, groups));
        handlers.put(ApiKeys.OFFSET_COMMIT, offsets::commit);
        handlers.put(ApiKeys.OFFSET_FETCH, offsets::fetch);
        handlers.put(ApiKeys.OFFSET_DELETE, new OffsetDeletionHandler(cluster, groups));
        handlers.put(ApiKeys.CONSUMER_GROUP_DESCRIBE, new ConsumerGroupDescriptions(cluster, groups));
    }

    private void addShareGroups(Parts parts, FetchMemory fetchMemory) {
        ShareMemberHandlers members = new ShareMemberHandlers(cluster, parts.shareGroups());
        ShareOffsetHandlers offsets = new ShareOffsetHandlers(cluster, parts.shareGroups());
        ShareRecordHandlers records = new ShareRecordHandlers(new ShareRecordHandlers.Environment(
                cluster, parts.shareGroups().queues(), fetchMemory, parts.metrics()));
        handlers.put(ApiKeys.SHARE_GROUP_HEARTBEAT, members::heartbeat);
        handlers.put(ApiKeys.SHARE_GROUP_DESCRIBE, members::describe);
        handlers.put(ApiKeys.SHARE_FETCH, records::fetch);
        handlers.put(ApiKeys.SHARE_ACKNOWLEDGE, records::acknowledge);
        handlers.put(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, offsets::describe);
        handlers.put(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, offsets::alter);
        handlers.put(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, offsets::delete);
    }

    private void addTransactions(Parts parts) {
        TransactionHandlers producers = new TransactionHandlers(cluster, parts.transactions());
        TransactionAdminHandlers tools = new TransactionAdminHandlers(cluster, parts.transactions());
        handlers.put(ApiKeys.INIT_PRODUCER_ID, new ProducerIdHandler(parts.producerIds(), producers));
        handlers.put(ApiKeys.ADD_PARTITIONS_TO_TXN, producers::addPartitions);
        handlers.put(ApiKeys.ADD_OFFSETS_TO_TXN, producers::addOffsets);
        handlers.put(ApiKeys.TXN_OFFSET_COMMIT, new TransactionOffsetsHandler(cluster, parts.transactions()));
        handlers.put(ApiKeys.END_TXN, producers::end);
        handlers.put(ApiKeys.LIST_TRANSACTIONS, tools::list);
        handlers.put(ApiKeys.DESCRIBE_TRANSACTIONS, tools::describe);
        handlers.put(ApiKeys.WRITE_TXN_MARKERS, tools::abort);
    }

    private void addAdministration(Parts parts) {
        ConfigDescriptions descriptions =
                new ConfigDescriptions(cluster, parts.settings().sources());
        TopicHandlers topics = new TopicHandlers(cluster, parts.topics().changes(), batches, descriptions);
        ConfigHandlers settings = new ConfigHandlers(
                cluster,
                parts.topics().changes(),
                batches,
                parts.settings().changes(),
                parts.settings().sources(),
                new DeadLetterGuard(
                        parts.settings().deadLetterTopics(), parts.shareGroups().queues()));
        PartitionHandlers partitions = new PartitionHandlers(cluster, parts.changes(), batches);
        LogDirHandlers directories = new LogDirHandlers(cluster, parts.directories());
        GroupAdminHandlers groups = new GroupAdminHandlers(parts.groups(), parts.shareGroups());
        handlers.put(ApiKeys.DESCRIBE_CLUSTER, new ClusterHandler(cluster));
        handlers.put(ApiKeys.UNREGISTER_BROKER, new UnregisterBrokerHandler(parts.changes()));
        handlers.put(ApiKeys.DESCRIBE_QUORUM, new QuorumHandler(parts.quorum()));
        handlers.put(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, new TopicDescriptions(cluster));
        handlers.put(ApiKeys.CREATE_TOPICS, topics::create);
        handlers.put(ApiKeys.DELETE_TOPICS, topics::delete);
        handlers.put(ApiKeys.CREATE_PARTITIONS, topics::addPartitions);
        handlers.put(ApiKeys.ELECT_LEADERS, partitions::elect);
        handlers.put(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, partitions::reassign);
        handlers.put(ApiKeys.LIST_PARTITION_REASSIGNMENTS, partitions::listMoves);
        handlers.put(ApiKeys.DESCRIBE_LOG_DIRS, directories::describe);
        handlers.put(ApiKeys.ALTER_REPLICA_LOG_DIRS, directories::move);
        handlers.put(ApiKeys.DESCRIBE_CONFIGS, descriptions);
        handlers.put(ApiKeys.LIST_CONFIG_RESOURCES, new ConfigOwners(cluster));
        handlers.put(ApiKeys.ALTER_CONFIGS, settings::replace);
        handlers.put(ApiKeys.INCREMENTAL_ALTER_CONFIGS, settings::change);
        handlers.put(ApiKeys.LIST_GROUPS, groups::list);
        handlers.put(ApiKeys.DESCRIBE_GROUPS, groups::describe);
        handlers.put(ApiKeys.DELETE_GROUPS, groups::delete);
        handlers.put(ApiKeys.DELETE_RECORDS, new RecordDeletionHandler(cluster, parts.deletions(), parts.limits()));
    }

    private void addSecurity() {
        AclHandlers rules = new AclHandlers(cluster, security.changes());
        ScramHandlers passwords = new ScramHandlers(cluster, security.changes());
        QuotaHandlers quotas = new QuotaHandlers(cluster, security.changes());
        handlers.put(ApiKeys.SASL_HANDSHAKE, call -> call.connection().signIn().handshake(call));
        handlers.put(
                ApiKeys.SASL_AUTHENTICATE, call -> call.connection().signIn().authenticate(call));
        handlers.put(ApiKeys.DESCRIBE_ACLS, rules::describe);
        handlers.put(ApiKeys.CREATE_ACLS, rules::create);
        handlers.put(ApiKeys.DELETE_ACLS, rules::delete);
        handlers.put(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, passwords::describe);
        handlers.put(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, passwords::alter);
        handlers.put(ApiKeys.DESCRIBE_CLIENT_QUOTAS, quotas::describe);
        handlers.put(ApiKeys.ALTER_CLIENT_QUOTAS, quotas::alter);
    }

    /** The kinds of request that have a handler. */
    Set<ApiKeys> served() {
        Set<ApiKeys> served = EnumSet.of(ApiKeys.API_VERSIONS);
        served.addAll(handlers.keySet());
        return served;
    }

    /** Has this service answer what comes over a new connection to one of the listeners, which are numbered from 0. */
    void serve(Channel connection, int listener) {
        connections.serve(connection, listener, new RequestHandler() {
            @Override
            public CompletableFuture<Void> prepare(Call call) {
                LeaderWaits waits = call.connection().signIn().isAwaited() ? LeaderWaits.NONE : leaderWaits;
                return waits.before(() -> NamedPartitions.of(call.request(), cluster));
            }

            @Override
            public void handle(Call call) {
                dispatch(call);
            }
        });
    }

    private void dispatch(Call call) {
        RequestHandler handler = handlers.get(call.api());
        if (handler == null) {
            throw new UnreadableRequestException("a request " + call.api().name + ", which is not served here");
        }
        SignIn signIn = call.connection().signIn();
        if (!signIn.isAwaited() && !signIn.admit()) {
            return;
        }
        if (SignIn.REQUESTS.contains(call.api())) {
            handler.handle(call);
        } else if (signIn.admits()) {
            handleAllowed(call, handler);
        }
    }

    private void handleAllowed(Call call, RequestHandler handler) {
        Caller caller = call.caller();
        long startNs = System.nanoTime();
        try {
            if (caller.gatekeeper().mode() != SecurityMode.OPEN) {
                new RequestRules(call).apply();
            }
            RequestCosts.charge(call, cluster);
            AuthorizedOperations.addIfAsked(call);
            handler.handle(call);
        } catch (RefusedException refused) {
            call.answer(Denials.of(call, call.request(), refused.refusal()));
        }
        caller.chargeTime(System.nanoTime() - startNs);
    }
}
