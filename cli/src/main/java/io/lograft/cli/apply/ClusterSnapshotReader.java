package io.lograft.cli.apply;

import io.lograft.access.AccessEntry;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.cli.SupportedVersionCheck;
import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.OwnedNames;
import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.client.TopicDescription;
import io.lograft.client.group.GroupListing;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.QueueKeys;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.ErrorCode;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a {@link ClusterSnapshot}. It asks only for what a run needs, so that a team without rights on the cluster can
 * apply its own topics.
 */
record ClusterSnapshotReader(Admin admin) {
    private static final String OF_ALL_BROKERS = "all brokers";
    private static final String OF_ONE_BROKER = "this broker";

    /** Reads what the files list or own. Throws LograftException if the user may not describe something of that. */
    ClusterSnapshot readFor(Declarations files) {
        ClusterDescription cluster = SupportedVersionCheck.describe(admin);
        OwnedNames owned = files.owned();
        boolean hasAccess = !files.access().isEmpty()
                || !files.roles().isEmpty()
                || Stream.of(OwnedNames.Kind.ROLES, OwnedNames.Kind.USERS, OwnedNames.Kind.CLIENT_IDS)
                        .anyMatch(owned::hasAny);
        // This comes first, because it brings the broker's metadata up to date.
        List<AccessEntry> access = hasAccess ? admin.access().currentEntries() : List.of();
        // Brokers hide quotas from a user who may not read the settings.
        boolean needsSettings = !files.settings().isEmpty()
                || owned.hasAny(OwnedNames.Kind.SETTINGS)
                || (hasAccess && files.has(DeclarationSection.QUOTAS));
        Set<String> topics =
                files.topics().stream().map(Declarations.Topic::name).collect(Collectors.toSet());
        Set<String> queues =
                files.queues().stream().map(Declarations.Queue::name).collect(Collectors.toSet());
        boolean ownsTopics = owned.hasAny(OwnedNames.Kind.TOPICS);
        ClusterSnapshot.Settings settings = needsSettings ? settings(cluster) : settingsIfAllowed(cluster);
        TopicSnapshotReader reader = new TopicSnapshotReader(
                admin,
                admin.describeTopics(List.of()),
                topic -> topics.contains(topic.name()) || owned.has(OwnedNames.Kind.TOPICS, topic.name()),
                topics);
        SortedMap<String, ClusterSnapshot.Topic> visible = reader.topics();
        return new ClusterSnapshot(
                cluster.metadataVersion(),
                settings,
                reader.brokers(),
                visible,
                reader.restorableTopics(),
                queues.isEmpty() && !ownsTopics && !owned.hasAny(OwnedNames.Kind.QUEUES)
                        ? new TreeMap<>()
                        : queues(
                                name -> ownsTopics || queues.contains(name) || owned.has(OwnedNames.Kind.QUEUES, name),
                                visible.keySet()),
                ownsTopics && maySeeAllQueues(),
                new SchemaRegistrySnapshotReader(admin.schemas()).readFor(files),
                access);
    }

    /** Reads these sections as far as the user may see them. */
    ClusterSnapshot readAll(Set<DeclarationSection> sections) {
        ClusterDescription cluster = SupportedVersionCheck.describe(admin);
        boolean hasAccess = Stream.of(DeclarationSection.ROLES, DeclarationSection.ACLS, DeclarationSection.QUOTAS)
                .anyMatch(sections::contains);
        boolean hasSchemas = sections.contains(DeclarationSection.SUBJECTS);
        List<AccessEntry> access = hasAccess ? admin.access().currentEntries() : List.of();
        ClusterSnapshot.Settings settings =
                sections.contains(DeclarationSection.SETTINGS) ? settings(cluster) : settingsIfAllowed(cluster);
        TopicSnapshotReader reader = new TopicSnapshotReader(
                admin,
                sections.contains(DeclarationSection.TOPICS) ? topicsWithVisibleSettings() : List.of(),
                _ -> true,
                Set.of());
        SortedMap<String, ClusterSnapshot.Topic> topics = reader.topics();
        return new ClusterSnapshot(
                cluster.metadataVersion(),
                settings,
                reader.brokers(),
                topics,
                Set.of(),
                sections.contains(DeclarationSection.QUEUES) ? queues(_ -> true, topics.keySet()) : new TreeMap<>(),
                false,
                hasSchemas ? new SchemaRegistrySnapshotReader(admin.schemas()).readAll() : SchemaRegistryImage.EMPTY,
                access);
    }

    /** The settings only make a plan more exact, by the defaults that topics and queues inherit. */
    private ClusterSnapshot.Settings settingsIfAllowed(ClusterDescription cluster) {
        return unlessDenied(() -> settings(cluster)).orElse(ClusterSnapshot.Settings.UNKNOWN);
    }

    /** A broker shows only the value that wins, so further brokers are asked for the keys that it overrides. */
    private ClusterSnapshot.Settings settings(ClusterDescription cluster) {
        Map<String, String> own = new TreeMap<>();
        Map<String, String> effective = new TreeMap<>();
        Set<String> hidden = new TreeSet<>(SettingTable.ofBrokers().keySet());
        Iterator<Integer> brokers = Stream.concat(
                        Stream.of(cluster.answeredBy()),
                        cluster.brokers().stream()
                                .filter(broker -> !broker.isFenced())
                                .map(ClusterDescription.Broker::id))
                .distinct()
                .iterator();
        while (brokers.hasNext() && !hidden.isEmpty()) {
            Set<String> overridden = new HashSet<>();
            for (Operations.Setting shown : admin.operations().brokerSettings(brokers.next())) {
                String key = shown.name();
                if (shown.source().equals(OF_ONE_BROKER)) {
                    overridden.add(key);
                } else if (hidden.contains(key) && shown.source().equals(OF_ALL_BROKERS)) {
                    own.put(key, shown.value());
                } else if (hidden.contains(key) && !shown.value().isEmpty()) {
                    effective.put(key, SettingTable.ofBrokers().get(key).plainIfUnderstood(shown.value()));
                }
            }
            hidden.retainAll(overridden);
        }
        effective.putAll(own);
        addDefaultsInHours(effective, hidden);
        return new ClusterSnapshot.Settings(own, effective, hidden);
    }

    /** A broker whose file has only {@code log.retention.hours} shows no value for {@code log.retention.ms}. */
    private static void addDefaultsInHours(Map<String, String> effective, Set<String> hidden) {
        SettingTable.ofBrokers().forEach((key, setting) -> {
            String hours = effective.get(setting.keys().hours());
            if (hours != null && !hidden.contains(key)) {
                long count = Long.parseLong(hours);
                effective.putIfAbsent(
                        key,
                        Long.toString(count < 0 ? -1 : Duration.ofHours(count).toMillis()));
            }
        });
    }

    /** Every topic has some settings, so one without any is a topic whose settings the user may not read. */
    private List<TopicDescription> topicsWithVisibleSettings() {
        return admin.describeTopics(List.of()).stream()
                .filter(topic -> !topic.isInternal() && !topic.configs().isEmpty())
                .toList();
    }

    private SortedMap<String, ClusterSnapshot.Queue> queues(Predicate<String> isNeeded, Set<String> knownTopics) {
        List<String> names = admin.queues().list().stream()
                .map(GroupListing::groupId)
                .filter(isNeeded)
                .toList();
        SortedMap<String, ClusterSnapshot.Queue> queues = new TreeMap<>();
        ConcurrentCalls.map(
                        names,
                        name -> unless(
                                ErrorCode.UNKNOWN_GROUP, () -> admin.queues().describe(name)))
                .forEach(found -> found.ifPresent(queue -> queues.put(queue.name(), queue(queue, knownTopics))));
        return queues;
    }

    private ClusterSnapshot.Queue queue(QueueDescription queue, Set<String> knownTopics) {
        return new ClusterSnapshot.Queue(
                queue.name(),
                queue.topics(),
                queue.settings(),
                queue.workers().size(),
                Stream.concat(
                                queue.topics().stream(),
                                Stream.of(queue.settings().getOrDefault(QueueKeys.DEAD_LETTER_TOPIC, "")))
                        .filter(topic -> !knownTopics.contains(topic) && isMissing(topic))
                        .collect(Collectors.toSet()),
                queue.areDeadLettersDenied());
    }

    /** Brokers list all queues to a user who may describe the cluster, which is the right to list ACLs too. */
    private boolean maySeeAllQueues() {
        return unlessDenied(() -> admin.access().entries()).isPresent();
    }

    private boolean isMissing(String topic) {
        return !topic.isEmpty()
                && unlessDenied(() -> unless(ErrorCode.UNKNOWN_TOPIC, () -> admin.describeTopics(List.of(topic)))
                                .isEmpty())
                        .orElse(false);
    }

    private static <T> Optional<T> unlessDenied(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (LograftException refused) {
            if (!refused.code().isDenial()) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    /** Returns the result of a call, or empty if it fails with the code that means "does not exist". */
    static <T> Optional<T> unless(ErrorCode absent, Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (LograftException refused) {
            if (refused.code() != absent) {
                throw refused;
            }
            return Optional.empty();
        }
    }
}
