package io.lograft.broker.app.config;

import io.lograft.broker.app.schema.ExternalRegistryAddress;
import io.lograft.broker.budget.ConnectionLimits;
import io.lograft.broker.budget.ConnectionLimitsConfig;
import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.ProducerStateBudget;
import io.lograft.broker.budget.SimpleApiLimits;
import io.lograft.broker.budget.TransactionalIdMemoryBudget;
import io.lograft.broker.controller.PreferredLeaderSettings;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupMigrationPolicy;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.LogTailCacheConfig;
import io.lograft.broker.log.config.MirrorHoldConfig;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.ratis.QuorumTimings;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.MirrorSettingTable;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Builds a {@link BrokerConfig} from the parsed settings, and rejects values that contradict each other. */
final class BrokerConfigBuilder {

    private final BrokerConfigValues values;
    private final boolean isPlaintextMeant;
    private final HeapBudget heap;

    BrokerConfigBuilder(BrokerConfigValues values, boolean isPlaintextMeant) throws ConfigException {
        this.values = values;
        this.isPlaintextMeant = isPlaintextMeant;
        this.heap = new HeapBudget(memoryPlan(values));
    }

    private static MemoryPlan memoryPlan(BrokerConfigValues values) throws ConfigException {
        Optional<Long> remoteCache = values.optional(RemoteStorageSettingTable.REMOTE_CACHE_BYTES);
        Optional<Long> writeBuffers = values.optional(StorageSettingTable.WRITE_BUFFER_BYTES);
        // The JVM's limit outside the heap follows from the heap, and the network's buffers need the rest.
        long writeBuffersMax = MemoryPlan.ofThisProcess().heapBytes() / 2;
        values.require(
                writeBuffers.orElse(0L) <= writeBuffersMax,
                StorageSettingTable.WRITE_BUFFER_BYTES,
                "at most half of the heap (" + writeBuffersMax + ")");
        return MemoryPlan.ofThisProcess()
                .withSetting(MemoryBudgetCategory.COMPACTION, values.optional(RetentionSettingTable.CLEANER_MAP_BYTES))
                .withSetting(MemoryBudgetCategory.REMOTE_CACHE, remoteCache)
                // That setting limits all that readers cache.
                .withSetting(MemoryBudgetCategory.REMOTE_INDEXES, remoteCache.map(given -> 0L))
                .withSetting(MemoryBudgetCategory.WRITE_BUFFERS, writeBuffers)
                .withSetting(MemoryBudgetCategory.GROUPS, values.optional(GroupSettingTable.STATE_BYTES_MAX))
                .withSetting(
                        MemoryBudgetCategory.PRODUCERS,
                        times(
                                values.optional(ProducedRecordSettingTable.PRODUCER_STATES_MAX),
                                ProducerStateBudget.STATE_BYTES))
                .withSetting(
                        MemoryBudgetCategory.CONNECTIONS,
                        times(
                                values.optional(NetworkSettingTable.CONNECTIONS_MAX)
                                        .filter(count -> count != ConnectionLimitsConfig.UNLIMITED),
                                ConnectionLimits.CLIENT_BYTES))
                .withSetting(
                        MemoryBudgetCategory.PUBLISH_STREAMS,
                        times(
                                values.optional(NetworkSettingTable.PUBLISH_STREAMS_MAX),
                                SimpleApiLimits.PUBLISH_STREAM_BYTES))
                .withSetting(
                        MemoryBudgetCategory.SUBSCRIBE_STREAMS,
                        times(
                                values.optional(NetworkSettingTable.SUBSCRIBE_STREAMS_MAX),
                                SimpleApiLimits.SUBSCRIBE_STREAM_BYTES));
    }

    private static Optional<Long> times(Optional<Integer> count, long bytesEach) {
        return count.map(given -> given * bytesEach);
    }

    BrokerConfig build() throws ConfigException {
        BrokerId brokerId = values.value(BrokerConfigKeys.BROKER_ID);
        NetworkConfig network = network();
        return new BrokerConfig(
                brokerId,
                network,
                metadata(brokerId, network),
                topics(),
                storage(),
                RemoteStorageConfig.read(values),
                sessionTimeout(),
                groups(),
                transactionalIds(),
                SchemaRegistryConfig.of(values),
                values.value(BrokerConfigKeys.LISTENERS).rest(),
                operations(),
                SecurityConfigParser.read(values, network.kafka(), isPlaintextMeant),
                heap);
    }

    private OperationsConfig operations() throws ConfigException {
        Optional<Path> registryFiles = values.optional(BrokerConfigKeys.SCHEMA_REGISTRY_SECURITY_DIR);
        return new OperationsConfig(
                values.optional(OperationsSettingTable.RACK).orElse(""),
                values.value(ReplicationSettingTable.REPLICA_SELECTOR).equalsIgnoreCase("rack"),
                values.value(OperationsSettingTable.LOGGING_LEVEL),
                values.value(OperationsSettingTable.LOGGING_FORMAT),
                values.value(OperationsSettingTable.HAS_CONSOLE),
                values.optional(OperationsSettingTable.CONSOLE_HOSTS).stream()
                        .flatMap(hosts -> Stream.of(hosts.strip().split(" *, *")))
                        .toList(),
                values.value(OperationsSettingTable.CONSOLE_TAKES_REMOTE_CHANGES),
                Stream.of(values.value(NetworkSettingTable.ROLES).split(" *, *"))
                        .allMatch(NetworkSettingTable.CONTROLLER_ONLY::equalsIgnoreCase),
                values.value(TopicSettingTable.DELETES_TOPICS),
                values.optional(ReplicationSettingTable.BROKER_PARTITIONS_MAX)
                        .orElse(heap.plan().replicasMax()),
                values.optional(BrokerConfigKeys.SCHEMA_REGISTRY_URL)
                        .map(urls -> new ExternalRegistryAddress(urls, registryFiles)));
    }

    private NetworkConfig network() throws ConfigException {
        ListenerAddresses listeners = values.value(BrokerConfigKeys.LISTENERS);
        HostPort grpc = listeners.grpc();
        Optional<HostPort> given = values.optional(BrokerConfigKeys.ADVERTISED_ADDRESS);
        HostPort advertised = given.isPresent() ? given.get() : new HostPort(reachableHost(grpc), grpc.port());
        return new NetworkConfig(
                grpc,
                listeners.raft(),
                listeners.http(),
                advertised,
                values.optional(BrokerConfigKeys.EXTERNAL_ADDRESSES).orElse(Map.of()),
                kafka(listeners.kafka()),
                connectionsByAddress(),
                values.optional(NetworkSettingTable.THREADS_PER_POOL));
    }

    private Map<String, Integer> connectionsByAddress() throws ConfigException {
        Map<String, Integer> overrides =
                values.optional(BrokerConfigKeys.CONNECTIONS_PER_IP_OVERRIDES).orElse(Map.of());
        int ofAddressMax = values.value(NetworkSettingTable.CONNECTIONS_PER_IP);
        values.require(
                ofAddressMax > 0 || !overrides.isEmpty(),
                NetworkSettingTable.CONNECTIONS_PER_IP,
                "more than 0, unless " + NetworkSettingTable.CONNECTIONS_PER_IP_OVERRIDES.key()
                        + " lets some host connect");
        return overrides;
    }

    private KafkaListenerConfig kafka(List<HostPort> addresses) throws ConfigException {
        Optional<List<HostPort>> advertised = values.optional(BrokerConfigKeys.ADVERTISED_LISTENERS);
        values.require(
                advertised.isEmpty() || advertised.get().size() == addresses.size(),
                BrokerConfigKeys.ADVERTISED_LISTENERS,
                "one address for each kafka:// listener, which are " + addresses.size());
        List<KafkaListenerConfig.Listener> listeners = new ArrayList<>();
        for (int i = 0; i < addresses.size(); i++) {
            HostPort address = addresses.get(i);
            HostPort announced = advertised.isPresent() ? advertised.get().get(i) : address;
            listeners.add(new KafkaListenerConfig.Listener(
                    address, new HostPort(reachableHost(announced), announced.port())));
        }
        List<String> names = values.optional(NetworkSettingTable.LISTENER_NAMES)
                .map(text -> List.of(text.toUpperCase(Locale.ROOT).split(" *, *")))
                .orElse(List.of());
        values.require(
                names.isEmpty()
                        || (names.size() == addresses.size()
                                && Set.copyOf(names).size() == names.size()),
                NetworkSettingTable.LISTENER_NAMES,
                "another name for each kafka:// listener, which are " + addresses.size());
        return new KafkaListenerConfig(
                listeners,
                names,
                values.isNonDefault(BrokerConfigKeys.LISTENERS),
                values.value(TopicSettingTable.CREATES_TOPICS));
    }

    private MetadataQuorumConfig metadata(BrokerId brokerId, NetworkConfig network) throws ConfigException {
        Optional<List<VoterAddress>> given = values.optional(BrokerConfigKeys.METADATA_VOTERS);
        int raftPort = network.raft().port();
        List<VoterAddress> voters = given.isPresent()
                ? given.get()
                : List.of(new VoterAddress(
                        brokerId,
                        reachableHost(network.raft()),
                        raftPort,
                        network.advertised().port()));
        for (VoterAddress voter : voters) {
            values.require(
                    !voter.broker().equals(brokerId) || voter.raftPort() == raftPort,
                    BrokerConfigKeys.METADATA_VOTERS,
                    "for this broker (" + brokerId.value() + ") the port of its raft:// listener, " + raftPort);
        }
        QuorumTimings usual = voters.size() == 1 ? QuorumTimings.single() : QuorumTimings.several();
        int min = values.optional(QuorumSettingTable.ELECTION_TIMEOUT_MIN).orElse(usual.electionMinMs());
        int max = values.optional(QuorumSettingTable.ELECTION_TIMEOUT_MAX)
                .orElse(Math.max(2 * min, usual.electionMaxMs()));
        values.require(
                max > min,
                QuorumSettingTable.ELECTION_TIMEOUT_MAX,
                "above metadata.election.timeout.min.ms (" + min + ")");
        QuorumTimings timings =
                usual.withElectionTimeout(min, max).withRestartWait(values.value(QuorumSettingTable.RESTART_WAIT));
        return new MetadataQuorumConfig(
                values.value(BrokerConfigKeys.METADATA_DIR),
                voters,
                values.optional(BrokerConfigKeys.BOOTSTRAP_SERVERS).orElse(List.of()),
                values.value(QuorumSettingTable.BOOTSTRAP_ALONE),
                timings,
                values.value(QuorumSettingTable.SNAPSHOT_ENTRIES),
                leaderReturn(),
                values.value(ReplicationSettingTable.ELECTION_WAIT).toMillis());
    }

    private PreferredLeaderSettings leaderReturn() throws ConfigException {
        long intervalSeconds = Math.min(Integer.MAX_VALUE, values.value(ReplicationSettingTable.LEADER_CHECK_SECONDS));
        return new PreferredLeaderSettings(
                values.value(ReplicationSettingTable.RETURNS_LEADERS),
                intervalSeconds * 1_000,
                values.value(ReplicationSettingTable.LEADER_RETURN_DELAY).toMillis());
    }

    private ConfiguredTopicDefaults topics() throws ConfigException {
        Optional<FlushMode> flushMode = values.optional(TopicSettingTable.FLUSH_MODE)
                .map(text -> FlushMode.valueOf(text.toUpperCase(Locale.ROOT)));
        TopicDefaults inFile = new TopicDefaults(
                values.value(TopicSettingTable.NUM_PARTITIONS),
                values.value(TopicSettingTable.REPLICATION_FACTOR),
                values.value(TopicSettingTable.MIN_INSYNC_REPLICAS),
                flushMode.orElse(TopicDefaults.STANDARD.flushMode()));
        return new ConfiguredTopicDefaults(inFile, flushMode.isPresent());
    }

    private StorageConfig storage() throws ConfigException {
        Map<String, String> topicDefaults = values.topicDefaults();
        LogConfig log = LogConfig.DEFAULTS
                .withTail(LogTailCacheConfig.within(heap))
                .withProducerExpiry(values.value(ProducedRecordSettingTable.PRODUCER_EXPIRY))
                .withProducerBudget(new ProducerStateBudget(
                        values.optional(ProducedRecordSettingTable.PRODUCER_STATES_MAX)
                                .orElse(heap.plan().producerStatesMax()),
                        values.value(ProducedRecordSettingTable.PRODUCER_EXPIRY_MIN),
                        heap.plan().heapBytes(),
                        heap.account(MemoryBudgetCategory.PRODUCERS)))
                .withCleanup(CleanupConfig.DEFAULTS.with(
                        new MirrorHoldConfig(Long.MAX_VALUE, values.value(MirrorSettingTable.MIRROR_DELETION_DELAY))))
                .with(topicDefaults);
        int cores = Runtime.getRuntime().availableProcessors();
        return new StorageConfig(
                values.value(BrokerConfigKeys.LOG_DIRS),
                log,
                ProduceRules.of(ProduceRules.BATCH_BYTES_LIMIT).with(topicDefaults, false),
                values.optional(StorageSettingTable.RECOVERY_THREADS).orElse(cores),
                values.optional(StorageSettingTable.OPEN_FILES_MAX));
    }

    private Duration sessionTimeout() throws ConfigException {
        Duration heartbeat = values.value(ReplicationSettingTable.HEARTBEAT_INTERVAL);
        Duration session = values.value(ReplicationSettingTable.SESSION_TIMEOUT);
        if (values.optional(ReplicationSettingTable.SESSION_TIMEOUT).isEmpty()
                && session.compareTo(heartbeat.multipliedBy(2)) < 0) {
            session = heartbeat.multipliedBy(9).dividedBy(2); // Kafka's defaults have this proportion.
        }
        values.require(
                session.compareTo(heartbeat.multipliedBy(2)) >= 0,
                ReplicationSettingTable.SESSION_TIMEOUT,
                "at least twice broker.heartbeat.interval.ms (" + heartbeat.toMillis() + ")");
        return session;
    }

    private GroupCoordinatorConfig groups() throws ConfigException {
        int sessionMin = values.value(GroupSettingTable.GROUP_SESSION_MIN);
        int sessionMax = values.value(GroupSettingTable.GROUP_SESSION_MAX);
        values.require(
                sessionMax >= sessionMin,
                GroupSettingTable.GROUP_SESSION_MAX,
                "at least group.min.session.timeout.ms (" + sessionMin + ")");
        GroupCoordinatorSettings standard = GroupCoordinatorSettings.DEFAULT;
        GroupCoordinatorSettings settings = new GroupCoordinatorSettings(
                sessionMin,
                sessionMax,
                Math.clamp(standard.sessionMsDefault(), sessionMin, sessionMax),
                standard.rebalanceMsDefault(),
                values.value(GroupSettingTable.GROUP_INITIAL_DELAY),
                values.value(GroupSettingTable.GROUP_MEMBERS_MAX),
                values.value(GroupSettingTable.OFFSET_METADATA_BYTES_MAX),
                Duration.ofMinutes(values.value(GroupSettingTable.OFFSETS_RETENTION_MINUTES))
                        .toMillis(),
                values.value(ProducedRecordSettingTable.MESSAGE_BYTES_MAX),
                values.value(GroupSettingTable.CONSUMER_SESSION),
                values.value(GroupSettingTable.CONSUMER_HEARTBEAT),
                GroupMigrationPolicy.valueOf(
                        values.value(GroupSettingTable.CONSUMER_MIGRATION).toUpperCase(Locale.ROOT)));
        return new GroupCoordinatorConfig(
                settings,
                new GroupCoordinatorMemoryBudget(
                        heap.plan().bytes(MemoryBudgetCategory.GROUPS), heap.account(MemoryBudgetCategory.GROUPS)));
    }

    private TransactionalIdMemoryBudget transactionalIds() {
        return new TransactionalIdMemoryBudget(
                heap.plan().bytes(MemoryBudgetCategory.TRANSACTIONAL_IDS),
                heap.account(MemoryBudgetCategory.TRANSACTIONAL_IDS));
    }

    /** A name under which others reach a listener: its own, or this machine's where it listens everywhere. */
    private static String reachableHost(HostPort listener) {
        if (!listener.isAllInterfaces()) {
            return listener.host();
        }
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost"; // A machine that does not know its own name is not reached under it either.
        }
    }
}
