package io.lograft.cli.apply.plan;

import io.lograft.broker.service.policy.TopicPolicy;
import io.lograft.cli.CliFailure;
import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.model.OwnedNames;
import io.lograft.client.NewTopic;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.setting.KafkaCompatibilitySettingTable;
import io.lograft.metadata.setting.MirroredTopicSettingFilter;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.ReplacedNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Plans the creation, change and deletion of topics.
 *
 * @param defaults how the same plan changes the settings of all brokers
 */
record TopicChangePlanner(
        Declarations files, ClusterSnapshot cluster, SettingsDifference defaults, ApplyPlanBuilder plan) {
    private static final String TAKES_DEAD_LETTERS = QueueSettingTable.TAKES_DEAD_LETTERS.topicKey();
    private static final String CLEANUP_POLICY = RetentionSettingTable.CLEANUP_POLICY.topicKey();

    /** Brokers, mirrors and reassignments put these on topics, so their absence from a file means nothing. */
    private static final Set<String> NEVER_PRUNED = Set.of(
            RemoteStorageSettingTable.REMOTE_STORAGE.topicKey(),
            TopicSettingTable.READ_ONLY.topicKey(),
            KafkaCompatibilitySettingTable.LEADER_THROTTLED_REPLICAS.topicKey(),
            KafkaCompatibilitySettingTable.FOLLOWER_THROTTLED_REPLICAS.topicKey());

    void addSteps() {
        for (Declarations.Topic topic : files.topics()) {
            ClusterSnapshot.Topic present = cluster.topics().get(topic.name());
            if (present == null) {
                create(topic);
            } else {
                change(topic, present);
            }
        }
    }

    private void create(Declarations.Topic topic) {
        SettingsDifference config =
                SettingsDifference.toReach(DeclaredSettings.TOPIC, Declarations.plain(topic.config()), Map.of());
        checkVersion(topic, config);
        NewTopic definition = new NewTopic(
                topic.name(),
                topic.partitionCount().orElse(0),
                topic.replicaCount().orElse(0),
                config.set());
        List<String> details = new ArrayList<>();
        topic.partitionCount().ifPresent(count -> details.add("partitions: " + count));
        topic.replicaCount().ifPresent(count -> details.add("replicas: " + count));
        details.addAll(config.details(Map.of()));
        add(
                topic,
                ApplyStep.of(new ApplyChange.CreateTopic(definition), "create topic " + topic.name())
                        .withDetails(details)
                        .withWarnings(config.unitWarnings()));
    }

    /** Before metadata version 5 a broker drops some settings without an error, and each run would set them again. */
    private void checkVersion(Declarations.Topic topic, SettingsDifference config) {
        config.set()
                .forEach((key, value) -> TopicNameAndConfigValidator.checkConfigs(
                                new TreeMap<>(Map.of(key, value)), cluster.metadataVersion())
                        .ifPresent(refusal -> {
                            throw topic.config().get(key).position().refusal(refusal.error(), refusal.message());
                        }));
    }

    private void change(Declarations.Topic topic, ClusterSnapshot.Topic present) {
        checkShape(topic, present);
        SettingsDifference config = difference(topic, present);
        int partitionCount = topic.partitionCount().orElse(present.partitionCount());
        if (present.mirror().isPresent()) {
            changeCopy(topic, present, config, partitionCount);
            return;
        }
        if (!config.isEmpty()) {
            alter(topic, present, config);
        }
        if (partitionCount > present.partitionCount()) {
            grow(topic, present.partitionCount(), partitionCount);
        }
    }

    /** The same files are applied to a source and its standby. The mirror brings what the source owns. */
    private void changeCopy(
            Declarations.Topic topic, ClusterSnapshot.Topic present, SettingsDifference config, int partitionCount) {
        Map<String, String> own = new TreeMap<>(config.set());
        own.keySet().removeIf(key -> !MirroredTopicSettingFilter.isClusterLocal(key));
        SettingsDifference ofStandby = SettingsDifference.toReach(DeclaredSettings.TOPIC, own, Map.of())
                .removing(List.copyOf(config.remove()));
        if (!ofStandby.isEmpty()) {
            alter(topic, present, ofStandby);
        }
        List<String> ofSource = config.keys()
                .filter(key -> !MirroredTopicSettingFilter.isClusterLocal(key))
                .sorted()
                .collect(Collectors.toCollection(ArrayList::new));
        if (partitionCount > present.partitionCount()) {
            ofSource.add("partitions");
        }
        if (!ofSource.isEmpty()) {
            plan.note("topic " + topic.name() + " differs from the file in " + String.join(", ", ofSource)
                    + ", which mirror " + present.mirror().orElseThrow()
                    + " copies from its source; apply the file there");
        }
        if (topic.replicaCount().orElse(present.replicaCount()) != present.replicaCount()) {
            plan.note("topic " + topic.name() + " has " + Amount.of(present.replicaCount(), "replica")
                    + ", as a mirror has created it; change that with lograft partition reassign");
        }
    }

    private static void checkShape(Declarations.Topic topic, ClusterSnapshot.Topic present) {
        String has = "topic " + topic.name() + " has ";
        if (present.isInternal()) {
            throw topic.position().mistake("topic " + topic.name() + " is internal, and does not belong in a file");
        }
        if (topic.partitionCount().orElse(Integer.MAX_VALUE) < present.partitionCount()) {
            throw topic.position()
                    .refusal(
                            ErrorCode.INVALID_PARTITION_COUNT,
                            has + present.partitionCount() + " partitions, and cannot get fewer; write partitions: "
                                    + present.partitionCount());
        }
        if (topic.replicaCount().orElse(present.replicaCount()) != present.replicaCount()
                && present.mirror().isEmpty()) {
            throw topic.position()
                    .refusal(
                            ErrorCode.INVALID_REPLICATION_FACTOR,
                            has + Amount.of(present.replicaCount(), "replica") + ", and apply moves no records; write"
                                    + " replicas: " + present.replicaCount()
                                    + ", or change them first with lograft partition reassign");
        }
    }

    private SettingsDifference difference(Declarations.Topic topic, ClusterSnapshot.Topic present) {
        Map<String, String> declared = Declarations.plain(topic.config());
        Map<String, String> compared = new HashMap<>(present.own());
        // An older cluster does not store whether a topic inherits these values.
        present.effective().forEach((key, value) -> {
            if (isAlwaysStored(key)) {
                compared.put(key, value);
            }
        });
        List<String> pruned = new ArrayList<>();
        for (String key : new TreeSet<>(present.own().keySet())) {
            if (!declared.containsKey(key)
                    && isPrunable(key, declared, present)
                    && plan.mayPrune("setting " + key + " of topic " + topic.name())) {
                pruned.add(key);
            }
        }
        return SettingsDifference.toReach(DeclaredSettings.TOPIC, declared, compared)
                .removing(pruned);
    }

    private boolean isAlwaysStored(String key) {
        return !Feature.SETTING_LAYERS.isSupportedAt(cluster.metadataVersion())
                && DurabilityDefaults.SETTINGS.stream()
                        .anyMatch(one -> one.topicKey().equals(key));
    }

    /** The brokers fit a dead-letter topic's settings to its queue, and derive a flush mode from {@code flush.ms}. */
    private boolean isPrunable(String key, Map<String, String> declared, ClusterSnapshot.Topic present) {
        boolean isDerived =
                key.equals(TopicSettingTable.FLUSH_MODE.topicKey()) && DurabilityDefaults.boundsFlushes(declared);
        return DeclaredSettings.TOPIC.isDeclarable(key)
                && !NEVER_PRUNED.contains(key)
                && !isAlwaysStored(key)
                && !isDerived
                && !takesDeadLetters(present.effective())
                && !takesDeadLetters(declared)
                && (present.mirror().isEmpty() || MirroredTopicSettingFilter.isClusterLocal(key));
    }

    private void alter(Declarations.Topic topic, ClusterSnapshot.Topic present, SettingsDifference config) {
        checkVersion(topic, config);
        suspendFormerDefaults(present, config);
        add(
                topic,
                ApplyStep.of(
                                new ApplyChange.AlterTopic(topic.name(), config.set(), config.remove()),
                                "change topic " + topic.name())
                        .withDetails(config.details(present.effective()))
                        .withLosses(RecordLossRules.ofTopic(present.effective(), effectiveAfter(present, config)))
                        .withWarnings(config.unitWarnings()));
    }

    /**
     * A new default cleanup policy, and a default that goes back to the brokers' files, may keep more records or fewer.
     * They change after the topics. If this topic could lose records to the former value meanwhile, an earlier step
     * replaces that value with one that keeps all records.
     */
    private void suspendFormerDefaults(ClusterSnapshot.Topic present, SettingsDifference config) {
        Map<String, String> meanwhile = effectiveAfter(present, config);
        Map<String, String> atBest = new HashMap<>(meanwhile);
        Map<String, String> suspended = new TreeMap<>();
        RecordLossRules.VALUES_THAT_KEEP_ALL.forEach((key, keepsAll) -> {
            Setting<?> setting = SettingTable.ofTopics().get(key);
            Optional<String> former =
                    Optional.ofNullable(cluster.settings().effective().get(setting.key()));
            Optional<String> next = Optional.ofNullable(defaults.set().get(setting.key()));
            boolean inherits = config.remove().contains(key)
                    || !(present.own().containsKey(key) || config.set().containsKey(key));
            boolean isUndecided =
                    defaults.remove().contains(setting.key()) || (key.equals(CLEANUP_POLICY) && next.isPresent());
            if (inherits
                    && isUndecided
                    && !RecordLossRules.ofDefault(setting, former, next).isEmpty()) {
                suspended.put(setting.key(), keepsAll);
                meanwhile.put(key, former.orElse(keepsAll));
                atBest.put(key, next.orElse(keepsAll));
            }
        });
        if (!RecordLossRules.ofTopic(present.effective(), atBest)
                .containsAll(RecordLossRules.ofTopic(present.effective(), meanwhile))) {
            SettingsDifference change = SettingsDifference.toReach(DeclaredSettings.CLUSTER, suspended, Map.of());
            plan.addOnce(
                    ApplyPlanBuilder.Phase.HARMLESS_SETTINGS,
                    ApplyStep.of(
                                    new ApplyChange.AlterSettings(suspended, Set.of()),
                                    "keep all records until the topics are changed")
                            .withDetails(change.details(cluster.settings().effective())));
        }
    }

    /** Returns the settings that will apply to the topic. A default that is not known has no entry. */
    private Map<String, String> effectiveAfter(ClusterSnapshot.Topic present, SettingsDifference config) {
        Map<String, String> after = new HashMap<>(present.effective());
        SettingTable.ofTopics().forEach((key, setting) -> {
            boolean inheritsChange = !present.own().containsKey(key)
                    && defaults.keys().anyMatch(setting.keys().broker()::equals);
            if (inheritsChange || config.remove().contains(key)) {
                after.compute(key, (_, _) -> inherited(setting).orElse(null));
            }
        });
        after.putAll(config.set());
        return after;
    }

    private Optional<String> inherited(Setting<?> setting) {
        String key = setting.keys().broker();
        if (key.isEmpty()) {
            return setting.defaultText();
        }
        return defaults.remove().contains(key)
                ? Optional.empty()
                : Optional.ofNullable(defaults.set()
                        .getOrDefault(key, cluster.settings().effective().get(key)));
    }

    private void grow(Declarations.Topic topic, int presentCount, int count) {
        TopicPolicy.violationOfGrowth(cluster.settings().effective(), topic.name(), count)
                .ifPresent(broken -> {
                    throw topic.position()
                            .refusal(
                                    ErrorCode.POLICY_VIOLATION,
                                    "topic " + topic.name() + ": " + broken.rule() + "=" + broken.allowed()
                                            + " does not allow " + broken.found());
                });
        add(
                topic,
                ApplyStep.of(
                                new ApplyChange.AddPartitions(topic.name(), presentCount, count),
                                "add partitions to topic " + topic.name())
                        .withDetails(List.of("partitions: " + presentCount + " -> " + count))
                        .withWarnings(List.of("a key may go to another partition than its earlier records")));
    }

    private void add(Declarations.Topic topic, ApplyStep step) {
        plan.add(ApplyPlanBuilder.Phase.TOPICS, step.at(topic.position()));
    }

    Optional<Declarations.Topic> declared(String name) {
        return files.topics().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst();
    }

    /** Returns a topic's present or inherited settings with the declared ones on top; empty if it will not exist. */
    Optional<Map<String, String>> settingsOf(String name) {
        ClusterSnapshot.Topic present = cluster.topics().get(name);
        Optional<Declarations.Topic> declared = declared(name);
        if (present == null && declared.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> settings = new HashMap<>();
        if (present == null) {
            SettingTable.ofTopics()
                    .forEach((key, setting) -> inherited(setting).ifPresent(value -> settings.put(key, value)));
        } else {
            settings.putAll(present.effective());
        }
        declared.ifPresent(topic -> settings.putAll(Declarations.plain(topic.config())));
        return Optional.of(settings);
    }

    static boolean takesDeadLetters(Map<String, String> settings) {
        return Boolean.parseBoolean(settings.get(TAKES_DEAD_LETTERS));
    }

    /** Plans the deletions. {@code queuesByTopic} has the topics that a remaining queue reads. */
    void prune(Map<String, String> queuesByTopic) {
        Set<String> declared =
                files.topics().stream().map(Declarations.Topic::name).collect(Collectors.toSet());
        for (ClusterSnapshot.Topic topic : cluster.topics().values()) {
            if (files.owned().has(OwnedNames.Kind.TOPICS, topic.name())
                    && !declared.contains(topic.name())
                    && !topic.isInternal()
                    && !takesDeadLetters(topic.effective())
                    && plan.hasSection(files, DeclarationSection.TOPICS, "topic " + topic.name())) {
                reasonToKeep(topic, queuesByTopic)
                        .ifPresentOrElse(why -> plan.keep("topic " + topic.name(), why), () -> delete(topic));
            }
        }
    }

    private Optional<String> reasonToKeep(ClusterSnapshot.Topic topic, Map<String, String> queuesByTopic) {
        if (topic.mirror().isPresent()) {
            return Optional.of("mirror " + topic.mirror().get() + " copies it");
        }
        if (ReplacedNames.isReplaced(topic.name())) {
            return Optional.of("a restore has replaced it, and only lograft topic delete removes it");
        }
        if (queuesByTopic.containsKey(topic.name())) {
            return Optional.of("queue " + queuesByTopic.get(topic.name()) + " reads it");
        }
        if (!cluster.hasAllQueues()) {
            return Optional.of("a queue that you may not see could read it; you need the role viewer to delete it");
        }
        return plan.mode() == PruneMode.ALL ? Optional.empty() : Optional.of("--prune --delete-topics deletes it");
    }

    private void delete(ClusterSnapshot.Topic topic) {
        String key = TopicSettingTable.DELETES_TOPICS.key();
        if ("false".equals(cluster.settings().effective().get(key))) {
            throw new CliFailure(
                    ErrorCode.POLICY_VIOLATION.name(),
                    "topic " + topic.name() + " cannot be deleted, because the brokers have " + key + "=false");
        }
        plan.add(
                ApplyPlanBuilder.Phase.TOPIC_DELETIONS,
                ApplyStep.of(new ApplyChange.DeleteTopic(topic.name(), topic.id()), "delete topic " + topic.name())
                        .withLosses(List.of("all records of the topic")));
    }
}
