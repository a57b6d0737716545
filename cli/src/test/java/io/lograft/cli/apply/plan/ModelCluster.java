package io.lograft.cli.apply.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessEntry;
import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaDeletionRequest;
import io.lograft.broker.schema.registry.SchemaRegistrationRequest;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord;
import io.lograft.broker.schema.registry.SchemaRegistryWriteResult;
import io.lograft.broker.schema.registry.SchemaSearch;
import io.lograft.broker.schema.registry.SubjectConfigChange;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.cli.apply.file.DeclarationParser;
import io.lograft.cli.apply.file.ExportYamlWriter;
import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicSettingsDescription;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueKeys;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.TopicId;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A cluster in memory that takes the steps of plans. It fails a step whose preconditions do not hold. */
final class ModelCluster {
    private static final Map<String, String> BROKER_FILE =
            Map.of("log.retention.ms", "604800000", "flush.mode", "quorum");

    int metadataVersion =
            Stream.of(Feature.values()).mapToInt(Feature::version).max().orElseThrow();
    boolean showsAllQueues = true;
    final SortedMap<String, String> settings = new TreeMap<>();
    final SortedMap<String, ClusterSnapshot.Topic> topics = new TreeMap<>();
    final SortedMap<String, ClusterSnapshot.Queue> queues = new TreeMap<>();
    final SortedMap<String, AccessEntry> access = new TreeMap<>();
    /** A second broker has these values in its file, and those for itself at run time. */
    Map<String, String> secondFile = Map.of();

    Map<String, String> secondOwn = Map.of();
    boolean isSecondDown;
    final Set<String> queuesWithDeniedLetters = new HashSet<>();
    SchemaRegistryImage registry = SchemaRegistryImage.EMPTY;
    private final CachingSchemaParser parser = new CachingSchemaParser();

    static Declarations parse(String yaml) {
        return new DeclarationParser().add("f.yaml", Path.of(""), yaml).declarations();
    }

    static ModelCluster of(String yaml) {
        return new ModelCluster().apply(yaml, PruneMode.NOTHING);
    }

    ModelCluster copy() {
        ModelCluster copy = new ModelCluster();
        copy.settings.putAll(settings);
        copy.topics.putAll(topics);
        copy.queues.putAll(queues);
        copy.access.putAll(access);
        copy.registry = registry;
        copy.secondFile = secondFile;
        copy.secondOwn = secondOwn;
        copy.isSecondDown = isSecondDown;
        return copy;
    }

    ApplyPlan plan(String yaml, PruneMode mode) {
        return ApplyPlanner.plan(parse(yaml), snapshot(), mode);
    }

    ModelCluster apply(String yaml, PruneMode mode) {
        plan(yaml, mode).steps().forEach(this::execute);
        return this;
    }

    String export() {
        return ExportYamlWriter.write(ClusterExporter.export(snapshot(), EnumSet.allOf(DeclarationSection.class))
                .document());
    }

    ClusterSnapshot snapshot() {
        Map<String, String> brokers = brokerSettings();
        SortedMap<String, ClusterSnapshot.Topic> resolved = new TreeMap<>(topics);
        resolved.replaceAll((_, topic) -> {
            Map<String, String> effective = inherited(SettingTable.ofTopics(), brokers);
            effective.putAll(topic.own());
            return changed(topic, topic.partitionCount(), topic.own(), effective);
        });
        return new ClusterSnapshot(
                metadataVersion,
                new ClusterSnapshot.Settings(Map.copyOf(settings), brokers, Set.of()),
                List.of(broker(1, Map.of(), Map.of(), true), broker(2, secondFile, secondOwn, !isSecondDown)),
                resolved,
                Set.of(),
                withMissingTopics(),
                showsAllQueues,
                registry,
                List.copyOf(access.values()));
    }

    /** Returns the settings that a topic has at each broker. */
    List<Map<String, String>> settingsAtBrokers(String topic) {
        return Stream.of(broker(1, Map.of(), Map.of(), true), broker(2, secondFile, secondOwn, true))
                .map(broker -> {
                    Map<String, String> values = new HashMap<>();
                    broker.defaults().forEach((key, one) -> one.value().ifPresent(value -> values.put(key, value)));
                    values.putAll(topics.get(topic).own());
                    return values;
                })
                .toList();
    }

    private TopicSettingsDescription.Broker broker(
            int id, Map<String, String> file, Map<String, String> own, boolean isLive) {
        Map<String, TopicSettingsDescription.Default> defaults = new HashMap<>();
        SettingTable.ofTopics().forEach((topicKey, setting) -> {
            String key = setting.keys().broker();
            Optional<String> started = Optional.ofNullable(file.getOrDefault(key, BROKER_FILE.get(key)))
                    .or(setting::defaultText)
                    .filter(_ -> isLive || key.isEmpty());
            Optional<String> ofOwn = Optional.ofNullable(own.get(key));
            defaults.put(
                    topicKey,
                    new TopicSettingsDescription.Default(
                            ofOwn.or(() -> Optional.ofNullable(settings.get(key)))
                                    .or(() -> started),
                            ofOwn.or(() -> started),
                            ofOwn.isPresent()));
        });
        return new TopicSettingsDescription.Broker(id, defaults, own.keySet());
    }

    private SortedMap<String, ClusterSnapshot.Queue> withMissingTopics() {
        SortedMap<String, ClusterSnapshot.Queue> shown = new TreeMap<>(queues);
        shown.replaceAll((name, queue) -> {
            Set<String> missing = new TreeSet<>(queue.topics());
            missing.add(queue.settings().get(QueueKeys.DEAD_LETTER_TOPIC));
            missing.removeIf(topic -> topic.isEmpty() || topics.containsKey(topic));
            return new ClusterSnapshot.Queue(
                    name, queue.topics(), queue.settings(), 0, missing, queuesWithDeniedLetters.contains(name));
        });
        return shown;
    }

    private Map<String, String> brokerSettings() {
        Map<String, String> values = new HashMap<>();
        SettingTable.ofBrokers()
                .forEach((key, setting) ->
                        setting.defaultText().filter(text -> !text.isEmpty()).ifPresent(text -> values.put(key, text)));
        values.putAll(BROKER_FILE);
        values.putAll(settings);
        return values;
    }

    private static Map<String, String> inherited(Map<String, Setting<?>> table, Map<String, String> brokers) {
        Map<String, String> values = new HashMap<>();
        table.forEach(
                (key, setting) -> Optional.ofNullable(brokers.get(setting.keys().broker()))
                        .or(setting::defaultText)
                        .ifPresent(value -> values.put(key, value)));
        return values;
    }

    void execute(ApplyStep step) {
        switch (step.change()) {
            case ApplyChange.AlterSettings alter -> {
                settings.putAll(alter.set());
                settings.keySet().removeAll(alter.remove());
            }
            case ApplyChange.CreateTopic(NewTopic topic) -> create(topic);
            case ApplyChange.AlterTopic alter -> alterTopic(alter.name(), alter.set(), alter.remove());
            case ApplyChange.AlterMirroredTopic alter -> alterTopic(alter.name(), alter.set(), Set.of());
            case ApplyChange.AddPartitions add -> {
                ClusterSnapshot.Topic topic = topics.get(add.name());
                assertThat(add.count()).isGreaterThan(topic.partitionCount());
                topics.put(add.name(), changed(topic, add.count(), topic.own(), Map.of()));
            }
            case ApplyChange.DeleteTopic delete -> {
                assertThat(queues.values()).noneMatch(queue -> queue.topics().contains(delete.name()));
                assertThat(topics.remove(delete.name())).isNotNull();
            }
            case ApplyChange.CreateQueue(NewQueue queue) -> {
                Map<String, String> all = inherited(SettingTable.ofGroups(), brokerSettings());
                all.putAll(queue.defaults());
                all.putAll(queue.settings());
                assertThat(queues).doesNotContainKey(queue.name());
                put(queue.name(), queue.topics(), all);
                prepareDeadLetters(queue.name());
            }
            case ApplyChange.AlterQueue alter -> {
                Map<String, String> all = inherited(SettingTable.ofGroups(), brokerSettings());
                all.keySet().retainAll(alter.remove());
                all.putAll(alter.set());
                queues.get(alter.name()).settings().forEach(all::putIfAbsent);
                put(alter.name(), queues.get(alter.name()).topics(), all);
                if (alter.set().containsKey(QueueKeys.DEAD_LETTER_TOPIC)) {
                    prepareDeadLetters(alter.name());
                    queuesWithDeniedLetters.remove(alter.name());
                }
            }
            case ApplyChange.AddQueueTopics add -> {
                ClusterSnapshot.Queue queue = queues.get(add.name());
                put(
                        add.name(),
                        Stream.concat(queue.topics().stream(), add.topics().stream())
                                .toList(),
                        queue.settings());
                prepareDeadLetters(add.name());
            }
            case ApplyChange.DeleteQueue(String name) ->
                assertThat(queues.remove(name)).isNotNull();
            case ApplyChange.AlterSubject alter ->
                write(new SubjectConfigChange(SubjectName.parse(alter.name()), alter.changes(), true).decide(registry));
            case ApplyChange.RegisterSchema add -> {
                SchemaRegistrationRequest request =
                        new SchemaRegistrationRequest(SubjectName.parse(add.name()), add.definition(), 0, 0);
                assertThat(write(request.decide(registry, parser)).version()).isEqualTo(add.version());
            }
            case ApplyChange.DeleteSubject(String name) -> deleteVersion(name, SchemaDeletionRequest.WHOLE_SUBJECT);
            case ApplyChange.AlterAccess alter -> {
                alter.remove().forEach(entry -> access.remove(entry.key()));
                alter.put().forEach(entry -> access.put(entry.key(), entry));
            }
        }
    }

    String latestSchema(SubjectName subject) {
        SchemaRegistryRecord.Version latest = registry.versionsOf(subject).stream()
                .filter(SchemaSearch.VersionFilter.LIVE)
                .max(Comparator.comparingInt(version -> version.name().number()))
                .orElseThrow();
        return registry.schema(latest.id()).orElseThrow().definition().text();
    }

    void deleteVersion(String subject, int version) {
        write(new SchemaDeletionRequest(SubjectName.parse(subject), version, false, false).decide(registry));
    }

    private <T> T write(SchemaRegistryWriteResult<T> result) {
        registry = registry.apply(result.records());
        return result.response();
    }

    private void create(NewTopic topic) {
        assertThat(topics).doesNotContainKey(topic.name());
        topics.put(
                topic.name(),
                new ClusterSnapshot.Topic(
                        topic.name(),
                        new TopicId(1, topic.name().hashCode()),
                        Math.max(1, topic.partitionCount()),
                        topic.replicationFactor() == 0 ? 3 : topic.replicationFactor(),
                        false,
                        Optional.empty(),
                        topic.configs(),
                        Map.of()));
    }

    private void alterTopic(String name, Map<String, String> set, Set<String> remove) {
        ClusterSnapshot.Topic topic = topics.get(name);
        Map<String, String> own = new HashMap<>(topic.own());
        own.putAll(set);
        own.keySet().removeAll(remove);
        topics.put(name, changed(topic, topic.partitionCount(), own, Map.of()));
    }

    private static ClusterSnapshot.Topic changed(
            ClusterSnapshot.Topic topic, int partitionCount, Map<String, String> own, Map<String, String> effective) {
        return new ClusterSnapshot.Topic(
                topic.name(),
                topic.id(),
                partitionCount,
                topic.replicaCount(),
                topic.isInternal(),
                topic.mirror(),
                own,
                effective);
    }

    private void put(String queue, List<String> sources, Map<String, String> all) {
        assertThat(topics.keySet()).containsAll(sources);
        queues.put(queue, new ClusterSnapshot.Queue(queue, sources, all, 0, Set.of(), false));
    }

    /** Like a broker, this creates a missing dead-letter topic, and overrides a setting of the queue's own one. */
    private void prepareDeadLetters(String queue) {
        String name = queues.get(queue).settings().get(QueueKeys.DEAD_LETTER_TOPIC);
        if (!name.isEmpty() && !topics.containsKey(name)) {
            create(NewTopic.of(name)
                    .withConfig(QueueSettingTable.TAKES_DEAD_LETTERS.topicKey(), "true")
                    .withConfig("cleanup.policy", "delete"));
        }
        if (name.equals("dlq." + queue)) {
            alterTopic(name, Map.of("retention.bytes", "-1"), Set.of());
        }
    }
}
