package io.lograft.broker.kafka;

import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.access.login.SaslMechanisms;
import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.TransactionalIdMemoryBudget;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.fuzz.FuzzedDirectories;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.fuzz.FuzzedState;
import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.UnservedShareGroup;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.broker.group.consumer.ConsumerGroup;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.group.runtime.LogStartLookup;
import io.lograft.broker.group.runtime.PeerLogStartLookup;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.group.service.MissingOffsetResolver;
import io.lograft.broker.kafka.connection.KafkaChannelInitializer;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.fetch.FetchMemoryLimiter;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.DynamicConfigService;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.LeaderReadinessGate;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.broker.service.PartitionAdminService;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.service.ProduceBatchDispatcherFixture;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.RecordDeletionService;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.quorum.QuorumDescriber;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.service.read.HeldDiskReads;
import io.lograft.broker.transaction.TransactionSettings;
import io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.SettingValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/** Kafka's protocol in front of the replicas of a {@link FuzzedBroker}. */
public final class ServedBroker implements AutoCloseable {
    public static final String TOPIC = "orders";
    public static final long WALL_MS = 1_800_000_000_000L;

    private static final int TRANSACTION_ROUNDS = 12;

    public final LimitRejectionCounter refusals = new LimitRejectionCounter();
    private final FuzzedBroker broker = new FuzzedBroker();
    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final List<Submitted> submitted = new ArrayList<>();
    private final Option option;
    private final KafkaRequestDispatcher service;
    private GroupCoordinatorRuntime coordinators;
    private LeaderReadinessGate leaderWaits = LeaderReadinessGate.NONE;
    private CompletableFuture<Void> adminBarrier = CompletableFuture.completedFuture(null);
    private LogStartLookup logStarts = new PeerLogStartLookup(other -> Optional.empty());
    private int leaderEpoch = FuzzedBroker.LEADER_EPOCH;

    /** A command of a request about topics, with the time that it was given. */
    public record Submitted(MetadataCommand command, long timeoutMs) {}

    /** What an option adds to the broker. */
    public interface Option {
        Option NONE = (table, parts) -> {};

        void addTo(KafkaHandlerTable table, Parts parts);

        default Group shareGroup(String groupId) {
            return new UnservedShareGroup(groupId);
        }
    }

    /** The services on which an option builds. */
    public record Parts(
            GroupCoordinatorService groups,
            Supplier<ClusterImage> image,
            EffectiveSettingResolver settings,
            TopicAdminService topics) {}

    public ServedBroker(Option option) {
        this(64 << 20, option);
    }

    public ServedBroker(long memoryBytes, Option option) {
        this.option = option;
        service = service(memoryBytes, FetchBatchSource.LOCAL, SecurityMode.OPEN);
    }

    public ServedBroker() {
        this(64 << 20);
    }

    /** With so much memory for requests, and as much for fetched records. */
    public ServedBroker(long memoryBytes) {
        this(memoryBytes, FetchBatchSource.LOCAL);
    }

    /** Its fetches read from this source. */
    public ServedBroker(long memoryBytes, FetchBatchSource source) {
        option = Option.NONE;
        service = service(memoryBytes, source, SecurityMode.OPEN);
    }

    public ServedBroker(SecurityMode mode) {
        option = Option.NONE;
        service = service(64 << 20, FetchBatchSource.LOCAL, mode);
    }

    public void waitBy(LeaderReadinessGate waits) {
        leaderWaits = waits;
    }

    /** Makes the barriers of later admin requests end as this future does. */
    public void passAdminBarriersBy(CompletableFuture<Void> outcome) {
        adminBarrier = outcome;
    }

    public void findLogStartsBy(LogStartLookup lookup) {
        logStarts = lookup;
    }

    /** The memory of the read cache that answers hold. */
    public long lentBytes() {
        return broker.buffers().lentBytes();
    }

    public HeldDiskReads diskReads() {
        return broker.diskReads();
    }

    public FuzzedMetadata metadata() {
        return metadata;
    }

    private KafkaRequestDispatcher service(long memoryBytes, FetchBatchSource source, SecurityMode mode) {
        metadata.topic(FuzzedBroker.OFFSETS.topic(), InternalTopic.OFFSETS.topicName(), 1);
        metadata.topic(FuzzedBroker.TOPIC, TOPIC, 3);
        FreshMetadataBarrier barrier = () -> CompletableFuture.completedFuture(null);
        ClusterState state = new FuzzedState(metadata);
        coordinators = new GroupCoordinatorRuntime(
                broker.loops(),
                () -> true,
                metadata::image,
                GroupCoordinatorSettings.DEFAULT,
                this::group,
                (reader, topic) -> true,
                GroupCoordinatorMemoryBudget.unlimited());
        broker.registry().find(FuzzedBroker.OFFSETS).ifPresent(coordinators::added);
        CoordinatorTopic offsetsTopic = topic(InternalTopic.OFFSETS);
        TransactionCoordinatorRuntime transactions = TransactionCoordinatorRuntime.attach(
                new TransactionCoordinatorRuntime.Cluster(
                        state.self(),
                        metadata::image,
                        barrier::pass,
                        other -> Optional.empty(),
                        topic(InternalTopic.TRANSACTIONS),
                        offsetsTopic),
                new TransactionCoordinatorRuntime.Local(
                        broker.registry(), broker.coordinators(), coordinators, broker.loops(), () -> true),
                TransactionSettings.DEFAULT,
                TransactionalIdMemoryBudget.unlimited());
        AtomicLong producerIds = new AtomicLong();
        EffectiveSettingResolver settings =
                new EffectiveSettingResolver(state.self(), Map.of("log.retention.ms", new SettingValue("1s", "--set")));
        GroupCoordinatorService groups = new GroupCoordinatorService(
                coordinators,
                offsetsTopic,
                barrier,
                new MissingOffsetResolver(
                        metadata::image, () -> WALL_MS, (leader, partitions) -> logStarts.at(leader, partitions)));
        TransactionCoordinatorService transactionCoordination = new TransactionCoordinatorService(
                transactions,
                coordinators,
                broker.registry(),
                () -> CompletableFuture.completedFuture(producerIds.incrementAndGet()),
                metadata::image);
        TopicAdminService topics =
                new TopicAdminService(metadata::submit, ConfiguredTopicDefaults.STANDARD, metadata::image);
        KafkaMetadataView cluster = new KafkaMetadataView(
                state,
                known -> known.id().equals(state.self())
                        ? List.of(new BrokerAddress("localhost", 9092, ""))
                        : known.kafkaAddresses());
        ProduceLimits limits = new ProduceLimits(1 << 16, 1 << 20, 60_000, 60_000);
        KafkaHandlerTable handlers = new KafkaHandlerTable(
                        cluster,
                        this::submit,
                        limits,
                        new FetchMemoryLimiter(memoryBytes, refusals),
                        BrokerMetrics.NONE)
                .addWrites(
                        ProduceBatchDispatcherFixture.environment(broker.registry(), this::leadership, broker.loops()),
                        new LocalReplicaDescriber(broker.registry(), this::leadership),
                        new RecordDeletionService(state, broker.registry(), this::leadership, barrier))
                .addReads(
                        broker.reader(new Cluster(), source),
                        new LeaderOffsetLookup(broker.registry(), this::leadership, barrier, broker.loop()),
                        broker.loops())
                .addCoordinators(groups, transactionCoordination, () -> CompletableFuture.completedFuture(7L))
                .addTopics(topics, settings, true)
                .addConfigs(topics, new DynamicConfigService(metadata::submit), settings)
                .addClusterAdmin(
                        new PartitionAdminService(state, metadata::submit),
                        new QuorumDescriber(
                                new LoneVoter(),
                                leader -> CompletableFuture.failedFuture(PeerCalls.unknown(leader.value()))),
                        new FuzzedDirectories())
                .addSecurity(new UserAclQuotaChangeService(metadata::submit));
        option.addTo(handlers, new Parts(groups, metadata::image, settings, topics));
        return new KafkaRequestDispatcher(
                handlers,
                new KafkaChannelInitializer(
                        memoryBytes,
                        HeapAccount.NONE,
                        new SaslMechanisms(TestAccess.logins(mode, metadata::image)),
                        Optional.empty()),
                partitions -> leaderWaits.whenReady(partitions),
                () -> adminBarrier);
    }

    private CoordinatorTopic topic(InternalTopic topic) {
        return new CoordinatorTopic(
                topic,
                metadata::image,
                metadata::submit,
                new CoordinatorTopic.Settings(1, 1, 1 << 20, ConfiguredTopicDefaults.STANDARD));
    }

    /** Only for a test of an older metadata version, or of an upgrade. */
    public void useVersion(int version) {
        ClusterImage before = metadata.image();
        metadata.useVersion(version);
        coordinators.imageChanged(before, metadata.image(), Optional.empty());
    }

    /** Creates the topic of transactions, and makes this broker the only live one, so that markers are sent to it. */
    public void allowTransactions() {
        ClusterImage before = metadata.image();
        metadata.topic(FuzzedBroker.TRANSACTIONS.topic(), InternalTopic.TRANSACTIONS.topicName(), 1);
        metadata.submit(new MetadataCommand.FenceBrokers(
                List.of(before.brokers().get(FuzzedBroker.OTHER).ref())));
        coordinators.imageChanged(before, metadata.image(), Optional.empty());
        broker.leadTransactions();
    }

    /** See {@link FuzzedBroker#lead}. */
    public void lead(int epoch, boolean isOtherInSync) {
        leaderEpoch = epoch;
        broker.lead(epoch, isOtherInSync);
    }

    public void checkBy(ProduceRules rules) {
        broker.checkBy(rules);
    }

    private CompletableFuture<MetadataCommandReply> submit(MetadataCommand command, long timeoutMs) {
        submitted.add(new Submitted(command, timeoutMs));
        return metadata.submit(command);
    }

    public List<Submitted> submitted() {
        return submitted;
    }

    /** What the metadata say, which is where the replicas are that the broker has. */
    private PartitionLeaderLookup.NotLeaderError leadership(PartitionId partition) {
        if (partition.equals(FuzzedBroker.LED) || partition.equals(FuzzedBroker.OFFSETS)) {
            return ledBy(FuzzedBroker.SELF, partition);
        }
        if (partition.equals(FuzzedBroker.FOLLOWED) || partition.equals(FuzzedBroker.REFILLED)) {
            return ledBy(FuzzedBroker.OTHER, partition);
        }
        ErrorCode code =
                partition.topic().equals(FuzzedBroker.TOPIC) ? ErrorCode.UNKNOWN_PARTITION : ErrorCode.UNKNOWN_TOPIC;
        return new PartitionLeaderLookup.NotLeaderError(code, "there is no " + partition, Optional.empty(), -1);
    }

    private final class Cluster implements PartitionLeaderLookup {
        @Override
        public NotLeaderError notLeaderError(PartitionId partition) {
            return leadership(partition);
        }

        @Override
        public String rack(BrokerId id) {
            return metadata.image().rack(id);
        }
    }

    /** Gives a replica an event, as if from another broker. */
    public void deliver(PartitionId partition, ReplicaEvent event) {
        broker.registry().find(partition).orElseThrow().deliver(event);
        broker.settle();
    }

    private PartitionLeaderLookup.NotLeaderError ledBy(BrokerId leader, PartitionId partition) {
        return new PartitionLeaderLookup.NotLeaderError(
                ErrorCode.NOT_LEADER,
                "broker " + leader + " leads " + partition,
                Optional.of(leader),
                partition.equals(FuzzedBroker.LED) ? leaderEpoch : FuzzedBroker.LEADER_EPOCH);
    }

    private Group group(String groupId, GroupKind kind) {
        return switch (kind) {
            case CLASSIC -> new ClassicGroup(groupId);
            case CONSUMER -> new ConsumerGroup(groupId);
            case SHARE -> option.shareGroup(groupId);
        };
    }

    /** A client. */
    public EmbeddedChannel connect() {
        EmbeddedChannel channel = new EmbeddedChannel();
        service.serve(channel, 0);
        return channel;
    }

    /** Has a client send these bytes over a new connection, and returns that once they are answered. */
    public EmbeddedChannel send(ByteBuf bytes) {
        EmbeddedChannel channel = connect();
        send(channel, bytes);
        return channel;
    }

    public void send(EmbeddedChannel client, ByteBuf bytes) {
        client.writeInbound(bytes);
        settle(client);
    }

    /** Serves the client's requests that have begun. */
    public void settle(EmbeddedChannel client) {
        broker.settle();
        client.runPendingTasks();
    }

    /** The answer to a request of the newest version, over a connection of its own. */
    public ApiMessage ask(ApiKeys api, ApiMessage request) {
        EmbeddedChannel client = connect();
        try {
            return ask(client, api, request);
        } finally {
            client.close();
        }
    }

    public ApiMessage ask(EmbeddedChannel client, ApiKeys api, ApiMessage request) {
        send(client, SampleRequests.frame(api, KafkaRequestContext.highestVersion(api), request));
        return answer(client, api, KafkaRequestContext.highestVersion(api));
    }

    /** The answer to a request that passes coordinators and logs, after all that it leads to is done. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // An answer has the class of its request.
    public <R extends ApiMessage> R exchange(EmbeddedChannel client, int version, ApiMessage request) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        client.writeInbound(SampleRequests.frame(api, (short) version, request));
        settleTransactions(client);
        return (R) answer(client, api, (short) version);
    }

    /** As {@link #settle}, for the longer way of a transaction's request and its markers. */
    public void settleTransactions(EmbeddedChannel client) {
        for (int round = 0; round < TRANSACTION_ROUNDS; round++) {
            settle(client);
        }
    }

    /** What the client has got, read as an answer of this version. */
    public static ApiMessage answer(EmbeddedChannel client, ApiKeys api, short version) {
        List<ByteBuf> parts = Stream.generate(() -> (ByteBuf) client.readOutbound())
                .takeWhile(part -> part != null)
                .toList();
        ByteBuf answer = Unpooled.copiedBuffer(parts.toArray(ByteBuf[]::new));
        parts.forEach(ByteBuf::release);
        ByteBufferAccessor fields = new ByteBufferAccessor(answer.nioBuffer(4, answer.readableBytes() - 4));
        new ResponseHeaderData(fields, api.responseHeaderVersion(version));
        ApiMessage response = api.messageType.newResponse();
        response.read(fields, version);
        return response;
    }

    public Set<ApiKeys> served() {
        return service.served();
    }

    /** Fails unless the logs are as they should be. */
    void checkLogs() {
        broker.checkLogs();
    }

    @Override
    public void close() {
        broker.close();
    }
}
