package io.lograft.client;

import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.AlterBrokerSettingsRequest;
import io.lograft.proto.v1.AlterBrokerSettingsResponse;
import io.lograft.proto.v1.DescribeHealthRequest;
import io.lograft.proto.v1.DescribeHealthResponse;
import io.lograft.proto.v1.DescribeHistoryRequest;
import io.lograft.proto.v1.DescribeLoadRequest;
import io.lograft.proto.v1.DescribeLoadResponse;
import io.lograft.proto.v1.DescribeSettingsRequest;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import io.lograft.proto.v1.GiveUpRangeRequest;
import io.lograft.proto.v1.HistoryServiceGrpc;
import io.lograft.proto.v1.LeaderLoad;
import io.lograft.proto.v1.ListEventsRequest;
import io.lograft.proto.v1.ListLagsRequest;
import io.lograft.proto.v1.ListPolicyViolationsRequest;
import io.lograft.proto.v1.ListProblemsRequest;
import io.lograft.proto.v1.OperationsServiceGrpc;
import io.lograft.proto.v1.SaveMetadataRequest;
import io.lograft.proto.v1.UpgradeMetadataRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Admin API for the events, load and settings of a running cluster, and for metadata upgrades and backups.
 *
 * <pre>{@code
 * Operations operations = cluster.admin().operations();
 * operations.events(0).forEach(event -> System.out.println(event.time() + " " + event.text()));
 * operations.alterBrokers(Map.of("log.retention.ms", "3d"), List.of());
 * }</pre>
 *
 * <p>Thread-safe and stateless; it need not be closed. All methods block, and throw {@link LograftException}.
 */
public final class Operations {
    /**
     * A change of the cluster.
     *
     * @param index of the metadata change; the same at all brokers
     * @param time when the broker that answered learnt of it
     * @param kind cluster, controller, broker, healing, topic, partition, settings or finding
     */
    public record Event(long index, Instant time, String kind, String text) {}

    /**
     * Size of the leader's log, and rates per second over about the last 15 seconds.
     *
     * @param offsetCount from the log start to the high watermark. Compaction and transactions leave some offsets without
     *     a record
     */
    public record Load(
            long sizeBytes,
            double producedRecordsRate,
            double producedBytesRate,
            double fetchedBytesRate,
            long offsetCount) {
        /** The load of an empty, unused partition. */
        public static final Load NONE = new Load(0, 0, 0, 0, 0);

        public Load plus(Load other) {
            return new Load(
                    sizeBytes + other.sizeBytes,
                    producedRecordsRate + other.producedRecordsRate,
                    producedBytesRate + other.producedBytesRate,
                    fetchedBytesRate + other.fetchedBytesRate,
                    offsetCount < 0 || other.offsetCount < 0 ? -1 : offsetCount + other.offsetCount);
        }
    }

    /** The process of a live broker. {@code coreCount} is how many cores it may use. */
    public record RunningBroker(
            int brokerId,
            String version,
            String javaVersion,
            Instant started,
            int coreCount,
            long heapUsedBytes,
            long heapMaxBytes) {}

    /**
     * One damaged range of a replica, which cannot be read from {@code offset} to below {@code endOffset}.
     *
     * @param isUnavailable true if no other copy of the range has been found; false while it is being repaired
     */
    public record DamagedReplica(
            TopicPartition partition, int brokerId, long offset, long endOffset, boolean isUnavailable) {}

    /** What the caller of {@link #giveUpRange} accepts. */
    public enum GiveUpMode {
        /** Nothing is changed. */
        DRY_RUN,
        /** The call fails with UNSAFE_CHANGE if a source may still have the records, or a transaction must be aborted. */
        SAFE,
        /** The range is given up in those cases too, unless that source is one of the partition's replicas. */
        FORCED
    }

    /**
     * The consequences of giving up a range, besides the loss of its records.
     *
     * @param doubtfulSources the places that may still have the records, such as "remote storage"
     * @param abortedTransactionOffsets the first offsets of the transactions that are aborted in this partition
     * @param lostState what the coordinator of an internal topic loses, for people; empty for other topics
     * @param usedCopies copies that have the range, but are compacted so differently that deleted keys may return. If there
     *     are any, the range is filled from them, and no record is given up. That needs {@link GiveUpMode#FORCED}
     */
    public record GiveUpResult(
            List<String> doubtfulSources,
            List<Long> abortedTransactionOffsets,
            String lostState,
            List<String> usedCopies) {}

    /**
     * The load of all partitions that have a leader.
     *
     * @param silentBrokers did not answer in time, so the partitions that they lead are missing
     */
    public record ClusterLoad(Map<TopicPartition, Load> partitions, List<Integer> silentBrokers) {}

    /**
     * The effective value of a setting, and its source.
     *
     * @param value empty if the broker derives it from other settings or from its machine
     * @param source "topic", "this broker", "all brokers", a file's path, "the environment", "--set" or "default"
     */
    public record Setting(String name, String value, String source) {}

    /**
     * A rule of the topic policy that an existing topic breaks.
     *
     * @param rule the key of the policy's setting, such as {@code topic.policy.partitions.max}
     * @param allowed the part of that setting's value that is broken
     * @param found what the topic has, for people, such as "12 partitions"
     */
    public record PolicyViolation(String topic, String rule, String allowed, String found) {}

    /** Longer than a broker waits for the leader. */
    private static final Duration GIVE_UP_TIMEOUT = Duration.ofSeconds(130);

    private final AdminCalls calls;

    Operations(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Returns the events from this metadata index on, oldest first. The responding broker keeps the last 2,000 since
     * its start.
     */
    public List<Event> events(long fromIndex) {
        ListEventsRequest request =
                ListEventsRequest.newBuilder().setFromIndex(fromIndex).build();
        return calls.callAndWait(OperationsServiceGrpc.getListEventsMethod(), request).getEventsList().stream()
                .map(event -> new Event(
                        event.getIndex(), Instant.ofEpochMilli(event.getTimeMs()), event.getKind(), event.getText()))
                .toList();
    }

    /**
     * Returns when each kind of problem began that makes the cluster unhealthy. So it is empty for a healthy cluster. The
     * answer is a few seconds old.
     */
    public Map<Problem, Instant> problems() {
        return decodeProblems(calls.callAndWait(
                        OperationsServiceGrpc.getListProblemsMethod(), ListProblemsRequest.getDefaultInstance())
                .getSinceMsMap());
    }

    /** Asks each live broker what is wrong. You must be allowed to describe the cluster. */
    public ClusterHealth health() {
        return health(DescribeHealthRequest.getDefaultInstance());
    }

    /**
     * Asks each live broker what is wrong, and leaves out the quorum. If you may not describe the cluster, you get only
     * what concerns the partitions that you may see.
     */
    public ClusterHealth healthOfTopics() {
        return health(DescribeHealthRequest.newBuilder().setTopicsOnly(true).build());
    }

    private ClusterHealth health(DescribeHealthRequest request) {
        DescribeHealthResponse response = calls.callAndWait(DiagnosticsServiceGrpc.getDescribeHealthMethod(), request);
        AdminCalls.requireSupported(response.getCluster());
        return ClusterHealth.of(response);
    }

    static Map<Problem, Instant> decodeProblems(Map<String, Long> sinceMs) {
        Map<Problem, Instant> since = new EnumMap<>(Problem.class);
        for (Problem problem : Problem.values()) {
            if (sinceMs.containsKey(problem.name())) {
                since.put(problem, Instant.ofEpochMilli(sinceMs.get(problem.name())));
            }
        }
        return since;
    }

    /** Returns the size and traffic of all partitions. */
    public ClusterLoad load() {
        DescribeLoadResponse reply = calls.callAndWait(
                OperationsServiceGrpc.getDescribeLoadMethod(), DescribeLoadRequest.getDefaultInstance());
        Map<TopicPartition, Load> partitions = new HashMap<>();
        for (LeaderLoad load : reply.getPartitionsList()) {
            partitions.put(
                    new TopicPartition(load.getTopic(), load.getPartition()),
                    new Load(
                            load.getSizeBytes(),
                            load.getProducedRecordsRate(),
                            load.getProducedBytesRate(),
                            load.getFetchedBytesRate(),
                            load.hasOffsetCount() ? load.getOffsetCount() : -1));
        }
        return new ClusterLoad(partitions, List.copyOf(reply.getSilentBrokersList()));
    }

    /**
     * Describes the processes of the brokers that respond in time. Empty if you may not
     * describe the cluster.
     */
    public List<RunningBroker> runningBrokers() {
        return withoutPartitions().getProcessesList().stream()
                .map(one -> new RunningBroker(
                        one.getBrokerId(),
                        one.getVersion(),
                        one.getJavaVersion(),
                        Instant.ofEpochMilli(one.getStartedMs()),
                        one.getCoreCount(),
                        one.getHeapUsedBytes(),
                        one.getHeapMaxBytes()))
                .toList();
    }

    /** Returns the damaged replicas of the topics that you may see, from the brokers that respond in time. */
    public List<DamagedReplica> damagedReplicas() {
        return decodeDamage(withoutPartitions().getDamagedReplicasList());
    }

    static List<DamagedReplica> decodeDamage(List<io.lograft.proto.v1.DamagedReplica> sent) {
        return sent.stream()
                .map(one -> new DamagedReplica(
                        new TopicPartition(one.getTopic(), one.getPartition()),
                        one.getBrokerId(),
                        one.getOffset(),
                        one.getEndOffset(),
                        one.getUnavailable()))
                .toList();
    }

    /**
     * Gives up the records from {@code offset} to below {@code endOffset} for good, so that readers continue after them. Throws
     * with INVALID_REQUEST unless that is exactly one of the leader's {@linkplain #damagedReplicas damaged ranges}. Waits for
     * about two minutes at most; after REQUEST_TIMED_OUT the leader still continues.
     */
    public GiveUpResult giveUpRange(TopicPartition partition, long offset, long endOffset, GiveUpMode mode) {
        GiveUpRangeRequest request = GiveUpRangeRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(offset)
                .setEndOffset(endOffset)
                .setValidateOnly(mode.equals(GiveUpMode.DRY_RUN))
                .setForce(mode.equals(GiveUpMode.FORCED))
                .build();
        return AdminCalls.join(calls.callLongRunning(
                AdminCalls.idempotent(OperationsServiceGrpc.getGiveUpRangeMethod(), request),
                GIVE_UP_TIMEOUT,
                reply -> new GiveUpResult(
                        List.copyOf(reply.getDoubtfulSourcesList()),
                        List.copyOf(reply.getAbortedTransactionOffsetsList()),
                        reply.getLostState(),
                        List.copyOf(reply.getUsedCopiesList()))));
    }

    private DescribeLoadResponse withoutPartitions() {
        return calls.callAndWait(
                OperationsServiceGrpc.getDescribeLoadMethod(),
                DescribeLoadRequest.newBuilder().setProcessesOnly(true).build());
    }

    /**
     * Returns the rates, latency and lag of a topic or a group over the last hour. If both arguments are empty, returns
     * those of the brokers and of the groups that were furthest behind.
     */
    public ClusterHistory history(String topic, String groupId) {
        return ClusterHistory.of(calls.callAndWait(
                HistoryServiceGrpc.getDescribeHistoryMethod(),
                DescribeHistoryRequest.newBuilder()
                        .setTopic(topic)
                        .setGroupId(groupId)
                        .build()));
    }

    /**
     * Returns the lag of groups by topic, which the coordinators sample every ten seconds.
     *
     * @param topic empty for all
     * @param groupIds none for all
     */
    public List<ClusterHistory.Lag> lags(String topic, Collection<String> groupIds) {
        ListLagsRequest request = ListLagsRequest.newBuilder()
                .setTopic(topic)
                .addAllGroupIds(groupIds)
                .build();
        return calls.callAndWait(HistoryServiceGrpc.getListLagsMethod(), request).getLagsList().stream()
                .map(lag -> new ClusterHistory.Lag(
                        lag.getGroupId(),
                        lag.getTopic(),
                        lag.getMemberCount(),
                        lag.getRecords(),
                        Duration.ofMillis(lag.getAgeMs())))
                .toList();
    }

    /** Returns all settings of a topic, ordered by name. Values from a file are those of the responding broker. */
    public List<Setting> topicSettings(String topic) {
        return settings(DescribeSettingsRequest.newBuilder().setTopic(topic));
    }

    /**
     * Returns the own settings of these topics, and what topics inherit at each broker.
     */
    public TopicSettingsDescription describeTopicSettings(Collection<String> topics) {
        return new TopicSettingsCalls(calls).describe(List.copyOf(topics));
    }

    /** Returns all settings of a running broker, ordered by name. */
    public List<Setting> brokerSettings(int brokerId) {
        return settings(DescribeSettingsRequest.newBuilder().setBrokerId(brokerId));
    }

    private List<Setting> settings(DescribeSettingsRequest.Builder request) {
        return calls
                .callAndWait(OperationsServiceGrpc.getDescribeSettingsMethod(), request.build())
                .getSettingsList()
                .stream()
                .map(setting -> new Setting(setting.getName(), setting.getValue(), setting.getSource()))
                .toList();
    }

    /** Changes settings of all brokers while they run. Throws with INVALID_CONFIG for one that needs a restart. */
    public void alterBrokers(Map<String, String> set, Collection<String> remove) {
        alterSettings(OptionalInt.empty(), set, remove);
    }

    /** Changes settings of one broker while it runs. Throws with INVALID_CONFIG for one that needs a restart. */
    public void alterBroker(int brokerId, Map<String, String> set, Collection<String> remove) {
        alterSettings(OptionalInt.of(brokerId), set, remove);
    }

    /**
     * The outcome of a change of the brokers' settings.
     *
     * <pre>{@code
     * operations.alterSettings(OptionalInt.empty(), Map.of(), List.of("log.retention.ms")).notes().forEach(System.out::println);
     * }</pre>
     *
     * @param isUnchanged true if the call only removed settings that were not set
     * @param notes the removed keys that were not set, and those that stay set for single brokers
     */
    public record AlteredSettings(boolean isUnchanged, List<String> notes) {}

    /** Changes settings of one broker, or of all if none is named, and returns what the removals did not do. */
    public AlteredSettings alterSettings(OptionalInt brokerId, Map<String, String> set, Collection<String> remove) {
        AlterBrokerSettingsRequest.Builder request =
                AlterBrokerSettingsRequest.newBuilder().putAllSet(set).addAllRemove(remove);
        brokerId.ifPresent(request::setBrokerId);
        AlterBrokerSettingsResponse response =
                calls.callAndWait(OperationsServiceGrpc.getAlterBrokerSettingsMethod(), request.build());
        return new AlteredSettings(response.getIsUnchanged(), List.copyOf(response.getNotesList()));
    }

    /**
     * Finalizes an upgrade by raising the metadata version, and returns it. No broker can be downgraded afterwards.
     * Throws with UNSUPPORTED_VERSION while a voter is down or a broker runs an earlier build.
     */
    public int upgradeMetadata() {
        return calls.callAndWait(
                        OperationsServiceGrpc.getUpgradeMetadataMethod(), UpgradeMetadataRequest.getDefaultInstance())
                .getMetadataVersion();
    }

    /**
     * Lets retention, compaction and all other deletions run again, which a restore of the metadata has paused. They
     * apply the present settings at once. Groups and queues that wait because the metadata is older than the logs
     * continue too. Does nothing if they are not paused.
     */
    public void resumeDeletions() {
        alterBrokers(Map.of(), List.of("deletions.paused"));
    }

    /** Returns a metadata backup for {@code lograft metadata restore}. Needs one running broker, and no controller. */
    public byte[] saveMetadata() {
        return calls.callAndWait(
                        OperationsServiceGrpc.getSaveMetadataMethod(), SaveMetadataRequest.getDefaultInstance())
                .getBackup()
                .toByteArray();
    }

    /**
     * Returns the topic policy rules that existing topics violate, ordered by topic. Omits topics whose settings you
     * may not describe.
     */
    public List<PolicyViolation> policyViolations() {
        return calls
                .callAndWait(
                        OperationsServiceGrpc.getListPolicyViolationsMethod(),
                        ListPolicyViolationsRequest.getDefaultInstance())
                .getViolationsList()
                .stream()
                .map(one -> new PolicyViolation(one.getTopic(), one.getRule(), one.getAllowed(), one.getFound()))
                .toList();
    }
}
