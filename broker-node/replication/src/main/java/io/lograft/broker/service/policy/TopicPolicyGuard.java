package io.lograft.broker.service.policy;

import static io.lograft.metadata.setting.RetentionSettingTable.CLEANUP_POLICY;

import io.lograft.broker.service.policy.TopicPolicy.Violation;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.AlterTopicSettingsHandler;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.placement.TopicPlacement;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicPolicySettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.ReplacedNames;
import io.lograft.model.ShellCommand;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Enforces the operator's rules for topics ({@link TopicPolicy}) when clients create or alter topics, and lists the
 * topics that violate the rules. For an existing topic only the changed properties are checked, so a topic that already
 * violates a rule keeps working. Thread-safe.
 */
public final class TopicPolicyGuard {
    /** The prefix of the settings whose value -2 stands for that of the setting without the prefix. */
    private static final String LOCAL = "local.";

    /** The settings that have no effect on a topic that is only compacted. */
    private static final Set<Setting<?>> RETENTION = Set.of(
            RetentionSettingTable.RETENTION_MS,
            RetentionSettingTable.RETENTION_BYTES,
            RemoteStorageSettingTable.LOCAL_RETENTION_MS,
            RemoteStorageSettingTable.LOCAL_RETENTION_BYTES);

    /** The settings that have no effect on a topic that is not compacted. */
    private static final Set<Setting<?>> COMPACTION = Set.of(
            RetentionSettingTable.CLEANER_TOMBSTONES,
            RetentionSettingTable.CLEANER_LAG_MIN,
            RetentionSettingTable.CLEANER_LAG_MAX,
            RetentionSettingTable.CLEANER_RATIO);

    private final BrokerSettings settings;
    private volatile TopicPolicy last = new TopicPolicy(Map.of());

    private record Shape(int partitionCount, int fewestReplicas, int mostReplicas) {}

    public TopicPolicyGuard(BrokerSettings settings) {
        this.settings = settings;
    }

    /** Creates a guard for a broker whose configuration file has no topic policy settings. */
    public static TopicPolicyGuard unconfigured() {
        return new TopicPolicyGuard(BrokerSettings.DEFAULTS);
    }

    /** Returns a refusal if a topic command violates the policy. General validation is left to the quorum. */
    public Optional<MetadataCommandReply> refusal(ClusterImage image, MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.CreateTopic create -> ofCreation(image, create, shape(image, create));
            case MetadataCommand.PlaceTopic place ->
                ofCreation(image, place.topic(), shape(place.replicas().stream().map(List::size)));
            case MetadataCommand.AddPartitions add ->
                image.topic(add.name())
                        .filter(topic ->
                                add.partitionCount() > topic.partitions().size())
                        .flatMap(topic -> ofChange(image, topic, policy -> policy.ofGrowth(add.partitionCount())))
                        .or(() -> ofUnknown(image, add.name()));
            case MetadataCommand.PlacePartitions place -> refusal(image, place.partitions());
            case MetadataCommand.AlterTopic alter ->
                image.topic(alter.name())
                        .filter(topic -> areValid(image, alter.set()))
                        .flatMap(topic -> ofChange(image, topic, policy -> altered(image, topic, alter, policy)))
                        .or(() -> ofUnknown(image, alter.name()));
            default -> Optional.empty();
        };
    }

    /**
     * Returns a refusal if a reassignment to {@code count} replicas violates the policy. A count of 0 cancels a move,
     * and is allowed.
     */
    public Optional<MetadataCommandReply> refusalToReassign(
            ClusterImage image, TopicImage topic, int partition, int count) {
        return topic.partition(partition)
                .filter(any -> count > 0)
                .flatMap(present -> ofChange(
                        image,
                        topic,
                        policy -> Stream.concat(
                                policy.ofReassignment(present.wantedReplicaCount(), count),
                                ofChangedValues(
                                        policy,
                                        values(image, topic.ownSettings(), present.wantedReplicaCount()),
                                        values(
                                                image,
                                                topic.ownSettings(),
                                                Math.min(count, present.wantedReplicaCount()))))));
    }

    /** The topics that break a rule, by name. */
    public SortedMap<String, List<Violation>> violations(ClusterImage image) {
        TopicPolicy policy = policy(image);
        SortedMap<String, List<Violation>> found = new TreeMap<>();
        for (TopicImage topic : image.topics()) {
            String name = ReplacedNames.formerName(topic.name());
            if (!topic.internal() && policy.appliesTo(name)) {
                found.put(topic.name(), ofTopic(image, name, topic.ownSettings(), shape(topic), policy));
            }
        }
        found.values().removeIf(List::isEmpty);
        return found;
    }

    private TopicPolicy policy(ClusterImage image) {
        Map<String, String> written = new HashMap<>();
        for (Setting<?> setting : TopicPolicy.SETTINGS) {
            ofBroker(image, setting)
                    .filter(value -> !value.isBlank())
                    .ifPresent(value -> written.put(setting.key(), value));
        }
        TopicPolicy known = last;
        if (!known.isWrittenAs(written)) {
            known = new TopicPolicy(written);
            last = known;
        }
        return known;
    }

    private Optional<MetadataCommandReply> ofCreation(
            ClusterImage image, MetadataCommand.CreateTopic create, Shape shape) {
        TopicPolicy policy = policy(image);
        String name = create.name();
        if (ReplacedNames.isReplaced(name)) {
            return Optional.of(
                    image.topic(name).isPresent()
                            ? exists(name)
                            : MetadataCommandReply.refused(
                                    ErrorCode.INVALID_TOPIC_NAME, ReplacedNames.whyReserved(name)));
        }
        if (!policy.appliesTo(name)
                || TopicNameAndConfigValidator.checkName(name).isPresent()
                || !areValid(image, create.configs())) {
            return Optional.empty();
        }
        if (policy.reserves(name)) {
            Optional<TopicImage> holder = image.topic(name);
            if (holder.isEmpty() && image.remote().hasRestorable(name)) {
                return Optional.of(reserved(name));
            }
            // The quorum may have deleted the topic by now, and would create the name.
            if (holder.flatMap(topic -> RemoteStorageSettingTable.REMOTE_STORAGE.ofTopic(topic.configs()))
                    .orElse(false)) {
                return Optional.of(exists(name));
            }
        }
        // Applications create their topics at each start, and rely on TOPIC_ALREADY_EXISTS. That answer is not left to
        // the quorum, which may have deleted the topic by now.
        return reply(name, ofTopic(image, name, DurabilityDefaults.layered(Map.of(), create.configs()), shape, policy))
                .map(refusal -> image.topic(name).isEmpty() ? refusal : exists(name));
    }

    private static MetadataCommandReply exists(String name) {
        return MetadataCommandReply.refused(ErrorCode.TOPIC_ALREADY_EXISTS, "topic " + name + " exists");
    }

    /** Callers take TOPIC_ALREADY_EXISTS for a topic that they can use, so this refusal has another code. */
    private static MetadataCommandReply reserved(String name) {
        return MetadataCommandReply.refused(
                ErrorCode.POLICY_VIOLATION,
                "the deleted topic " + name + " keeps its name, because of "
                        + TopicPolicySettingTable.RESERVE_DELETED_PATTERN.key() + "; run "
                        + ShellCommand.lograft("topic restore").argument(name) + ", or "
                        + ShellCommand.lograft("topic purge").argument(name));
    }

    /** Returns true if the reply refuses to create this name because a deleted topic keeps it. */
    public static boolean isReservation(MetadataCommandReply reply, String name) {
        return reply.equals(reserved(name));
    }

    /**
     * Refuses a change to an unknown topic. The quorum may already know the topic, and would apply the change
     * unchecked.
     */
    private Optional<MetadataCommandReply> ofUnknown(ClusterImage image, String name) {
        return image.topic(name).isEmpty() && policy(image).appliesTo(name)
                ? Optional.of(MetadataCommandReply.refused(
                        ErrorCode.UNKNOWN_TOPIC,
                        "no topic has the name '" + TopicNameAndConfigValidator.abbreviate(name) + "'"))
                : Optional.empty();
    }

    private Optional<MetadataCommandReply> ofChange(
            ClusterImage image, TopicImage topic, Function<TopicPolicy, Stream<Violation>> change) {
        TopicPolicy policy = policy(image);
        return !topic.internal() && policy.appliesTo(ReplacedNames.formerName(topic.name()))
                ? reply(topic.name(), change.apply(policy).toList())
                : Optional.empty();
    }

    private static boolean areValid(ClusterImage image, SortedMap<String, String> configs) {
        return TopicNameAndConfigValidator.checkConfigs(configs, image.metadataVersion())
                .isEmpty();
    }

    private List<Violation> ofTopic(
            ClusterImage image, String name, Map<String, String> own, Shape shape, TopicPolicy policy) {
        return Stream.of(
                        policy.ofName(name),
                        policy.ofPartitions(shape.partitionCount()),
                        policy.ofReplicas(shape.fewestReplicas(), shape.mostReplicas()),
                        policy.ofSettings(values(image, own, shape.fewestReplicas())))
                .flatMap(Function.identity())
                .toList();
    }

    /** By default a topic gets fewer replicas while brokers are down, and the others when they are back. */
    private static Shape shape(ClusterImage image, MetadataCommand.CreateTopic create) {
        int usual = create.defaults().replicationFactor();
        int requested = create.replicationFactor();
        int atFirst = Math.clamp(TopicPlacement.candidates(image).size(), 1, usual);
        int atLast = Math.clamp(image.replicaBrokers().size(), 1, usual);
        int partitionCount =
                create.partitionCount() == 0 ? create.defaults().partitionCount() : create.partitionCount();
        return requested == 0
                ? new Shape(partitionCount, atFirst, atLast)
                : new Shape(partitionCount, requested, requested);
    }

    private static Shape shape(TopicImage topic) {
        return shape(topic.partitions().stream().map(PartitionImage::wantedReplicaCount));
    }

    /** Summarizes a topic from the replica count of each partition. */
    private static Shape shape(Stream<Integer> replicaCounts) {
        IntSummaryStatistics counts = replicaCounts.mapToInt(Integer::intValue).summaryStatistics();
        return new Shape((int) counts.getCount(), counts.getMin(), counts.getMax());
    }

    /** Checks only the values that change, because tools resend all settings to change one. */
    private Stream<Violation> altered(
            ClusterImage image, TopicImage topic, MetadataCommand.AlterTopic alter, TopicPolicy policy) {
        Map<String, String> before = topic.ownSettings();
        Map<String, String> after =
                AlterTopicSettingsHandler.altered(image, topic, alter).ownSettings();
        int replicaCount = shape(topic).fewestReplicas();
        return ofChangedValues(policy, values(image, before, replicaCount), values(image, after, replicaCount));
    }

    private static Stream<Violation> ofChangedValues(
            TopicPolicy policy,
            Function<Setting<?>, Optional<String>> before,
            Function<Setting<?>, Optional<String>> after) {
        return policy.ofSettings(setting ->
                after.apply(setting).filter(value -> !before.apply(setting).equals(Optional.of(value))));
    }

    /**
     * Returns a topic's effective settings, with {@code min.insync.replicas} capped at the replica count, as it is for
     * writes. It leaves out those that the topic's cleanup policy makes meaningless.
     */
    private Function<Setting<?>, Optional<String>> values(
            ClusterImage image, Map<String, String> own, int replicaCount) {
        Set<String> cleanup =
                CLEANUP_POLICY.read(effective(image, own, CLEANUP_POLICY).orElseThrow());
        Set<Setting<?>> meaningless =
                !cleanup.contains("compact") ? COMPACTION : cleanup.contains("delete") ? Set.of() : RETENTION;
        return setting -> effective(image, own, setting)
                .filter(value -> !meaningless.contains(setting))
                .map(value -> setting.topicKey().equals(TopicSettingTable.MIN_INSYNC_REPLICAS.topicKey())
                        ? Integer.toString(Math.min(TopicSettingTable.MIN_INSYNC_REPLICAS.read(value), replicaCount))
                        : value);
    }

    private Optional<String> effective(ClusterImage image, Map<String, String> own, Setting<?> setting) {
        String key = setting.topicKey();
        Optional<String> value = Optional.ofNullable(own.get(key))
                .or(() -> ofBroker(image, setting))
                .map(setting::plainIfUnderstood);
        return key.startsWith(LOCAL) && value.equals(Optional.of("-2"))
                ? effective(image, own, SettingTable.ofTopics().get(key.substring(LOCAL.length())))
                : value;
    }

    private Optional<String> ofBroker(ClusterImage image, Setting<?> setting) {
        return settings.at(image).text(setting);
    }

    private static Optional<MetadataCommandReply> reply(String topic, List<Violation> violations) {
        String broken = violations.stream()
                .map(one -> one.rule() + "=" + one.allowed() + " does not allow " + one.found())
                .collect(Collectors.joining("; "));
        return violations.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        MetadataCommandReply.refused(ErrorCode.POLICY_VIOLATION, "topic " + topic + ": " + broken));
    }
}
