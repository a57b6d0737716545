package io.lograft.cli.apply.plan;

import io.lograft.broker.service.policy.TopicPolicy;
import io.lograft.cli.CliFailure;
import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.model.OwnedNames;
import io.lograft.client.NewTopic;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.setting.KafkaCompatibilitySettingTable;
import io.lograft.metadata.setting.MirroredTopicSettingFilter;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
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

/** Plans the creation, change and deletion of topics. */
final class TopicChangePlanner {
    private static final String TAKES_DEAD_LETTERS = QueueSettingTable.TAKES_DEAD_LETTERS.topicKey();
    private static final String READ_ONLY = TopicSettingTable.READ_ONLY.topicKey();

    /** Brokers, mirrors and reassignments put these on topics, so their absence from a file means nothing. */
    private static final Set<String> NEVER_PRUNED = Set.of(
            RemoteStorageSettingTable.REMOTE_STORAGE.topicKey(),
            READ_ONLY,
            KafkaCompatibilitySettingTable.LEADER_THROTTLED_REPLICAS.topicKey(),
            KafkaCompatibilitySettingTable.FOLLOWER_THROTTLED_REPLICAS.topicKey());

    private final Declarations files;
    private final ClusterSnapshot cluster;
    private final ApplyPlanBuilder plan;
    private final TopicLossPlanner losses;
    private final Map<String, Declarations.Topic> declaredByName;

    TopicChangePlanner(
            Declarations files,
            ClusterSnapshot cluster,
            ClusterSettingsPlanner.Change defaults,
            ApplyPlanBuilder plan) {
        this.files = files;
        this.cluster = cluster;
        this.plan = plan;
        this.losses = new TopicLossPlanner(cluster, defaults, plan);
        this.declaredByName =
                files.topics().stream().collect(Collectors.toMap(Declarations.Topic::name, topic -> topic));
    }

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
                        .withWarnings(config.unitWarnings())
                        .withWarnings(
                                cluster.restorableTopics().contains(topic.name())
                                        ? List.of("the new topic is empty; if you want the deleted one, run: lograft"
                                                + " topic restore " + topic.name())
                                        : List.of()));
    }

    /** Refuses a setting that needs a later metadata version, at its place in the file. */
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
        if (Boolean.parseBoolean(present.own().get(READ_ONLY))
                && !topic.config().containsKey(READ_ONLY)) {
            plan.keep("setting " + READ_ONLY + " of topic " + topic.name(), "only " + READ_ONLY + ": false ends it");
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
        List<String> pruned = new ArrayList<>();
        for (String key : new TreeSet<>(present.own().keySet())) {
            if (!declared.containsKey(key)
                    && isPrunable(key, declared, present)
                    && plan.mayPrune("setting " + key + " of topic " + topic.name())) {
                pruned.add(key);
            }
        }
        return SettingsDifference.toReach(DeclaredSettings.TOPIC, declared, present.own())
                .removing(pruned);
    }

    /** The brokers fit a dead-letter topic's settings to its queue, and derive a flush mode from {@code flush.ms}. */
    private boolean isPrunable(String key, Map<String, String> declared, ClusterSnapshot.Topic present) {
        boolean isDerived =
                key.equals(TopicSettingTable.FLUSH_MODE.topicKey()) && DurabilityDefaults.boundsFlushes(declared);
        return DeclaredSettings.TOPIC.isDeclarable(key)
                && !NEVER_PRUNED.contains(key)
                && !isDerived
                && !takesDeadLetters(present.own())
                && !takesDeadLetters(declared)
                && (present.mirror().isEmpty() || MirroredTopicSettingFilter.isClusterLocal(key));
    }

    private void alter(Declarations.Topic topic, ClusterSnapshot.Topic present, SettingsDifference config) {
        checkVersion(topic, config);
        add(
                topic,
                ApplyStep.of(
                                new ApplyChange.AlterTopic(topic.name(), config.set(), config.remove()),
                                "change topic " + topic.name())
                        .withDetails(config.details(present.effective()))
                        .withLosses(losses.plan(present, config))
                        .withWarnings(config.unitWarnings()));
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
        ApplyPlanBuilder.Phase phase = switch (step.change()) {
            case ApplyChange.CreateTopic _ -> ApplyPlanBuilder.Phase.NEW_TOPICS;
            case ApplyChange.AddPartitions _ -> ApplyPlanBuilder.Phase.NEW_PARTITIONS;
            default -> ApplyPlanBuilder.Phase.TOPIC_SETTINGS;
        };
        plan.add(phase, step.at(topic.position()));
    }

    Optional<Declarations.Topic> declared(String name) {
        return Optional.ofNullable(declaredByName.get(name));
    }

    /** Returns a topic's present or inherited settings with the declared ones on top; empty if it will not exist. */
    Optional<Map<String, String>> settingsOf(String name) {
        ClusterSnapshot.Topic present = cluster.topics().get(name);
        Optional<Declarations.Topic> declared = declared(name);
        if (present == null && declared.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> settings =
                new HashMap<>(present == null ? losses.defaultsOfNewTopic() : present.effective());
        declared.ifPresent(topic -> settings.putAll(Declarations.plain(topic.config())));
        return Optional.of(settings);
    }

    /** Returns what a queue's own dead-letter topic can lose when a broker fits it to the queue's sources. */
    List<String> lossesOfFitting(String name) {
        ClusterSnapshot.Topic present = cluster.topics().get(name);
        if (present == null) {
            return List.of();
        }
        Map<String, String> own = new HashMap<>(present.own());
        declared(name).ifPresent(topic -> own.putAll(Declarations.plain(topic.config())));
        return losses.ofFitting(name, own);
    }

    static boolean takesDeadLetters(Map<String, String> settings) {
        return Boolean.parseBoolean(settings.get(TAKES_DEAD_LETTERS));
    }

    /** Plans the deletions. {@code queuesByTopic} has the topics that a remaining queue reads. */
    void prune(Map<String, String> queuesByTopic) {
        files.owned().exceptedNames(OwnedNames.Kind.TOPICS).stream()
                .filter(name -> !cluster.topics().containsKey(name) && !declaredByName.containsKey(name))
                .forEach(name -> plan.note("'owns' excepts topic " + name + ", which does not exist"));
        for (ClusterSnapshot.Topic topic : cluster.topics().values()) {
            if (files.owned().has(OwnedNames.Kind.TOPICS, topic.name())
                    && !declaredByName.containsKey(topic.name())
                    && !topic.isInternal()
                    && !takesDeadLetters(topic.own())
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
