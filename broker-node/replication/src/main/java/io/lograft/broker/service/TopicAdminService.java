package io.lograft.broker.service;

import io.lograft.broker.service.policy.TopicPolicyGuard;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.control.DeletedTopicNames;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MirrorCommandHandler;
import io.lograft.metadata.control.MirrorOwnership;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.control.TopicSettingConflictFinder;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.KafkaCompatibilitySettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves clients' requests to create, alter and delete topics. Settings are accepted as users write them. Errors are
 * returned in the reply, never thrown. Thread-safe.
 */
public final class TopicAdminService {
    /** Far above the length of any setting, and far below the limit of a command. */
    private static final int SETTING_CHARS_MAX = 1_024;

    /** A list of throttled replicas grows with the partitions of its topic. Both lists must fit one command. */
    private static final int REPLICA_LIST_CHARS_MAX = 400_000;

    private static final Set<String> REPLICA_LISTS = Set.of(
            KafkaCompatibilitySettingTable.LEADER_THROTTLED_REPLICAS.topicKey(),
            KafkaCompatibilitySettingTable.FOLLOWER_THROTTLED_REPLICAS.topicKey());

    private static final int SETTINGS_MAX = 100;

    private final MetadataCommandSubmitter controller;
    private final ConfiguredTopicDefaults defaults;
    private final Supplier<ClusterImage> image;
    private final Map<String, String> newTopicSettings;
    private final SettingLimitChecker.OnExcess onExcess;
    private final TopicPolicyGuard policies;
    private final TopicSettingConflictFinder conflicts;
    private final SecureRandom random = new SecureRandom();

    /** Creates the service. {@code defaults} supplies the values that a request omits. */
    public TopicAdminService(
            MetadataCommandSubmitter controller, ConfiguredTopicDefaults defaults, Supplier<ClusterImage> image) {
        this(
                controller,
                defaults,
                image,
                Map.of(),
                SettingLimitChecker.OnExcess.REFUSE,
                TopicPolicyGuard.unconfigured(),
                TopicSettingConflictFinder.UNCONFIGURED);
    }

    /**
     * Creates the service. A new topic gets each of {@code newTopicSettings} as an override, unless the request sets
     * it.
     */
    public TopicAdminService(
            MetadataCommandSubmitter controller,
            ConfiguredTopicDefaults defaults,
            Supplier<ClusterImage> image,
            Map<String, String> newTopicSettings,
            SettingLimitChecker.OnExcess onExcess,
            TopicPolicyGuard policies,
            TopicSettingConflictFinder conflicts) {
        this.conflicts = conflicts;
        this.policies = policies;
        this.onExcess = onExcess;
        this.newTopicSettings = newTopicSettings;
        this.controller = controller;
        this.defaults = defaults;
        this.image = image;
    }

    /** Returns a copy that adds its changes to the batch. Their replies complete after the batch has ended. */
    public TopicAdminService in(TopicCommandBatch batch) {
        return new TopicAdminService(
                controller.redirectedTo(batch), defaults, image, newTopicSettings, onExcess, policies, conflicts);
    }

    /** Returns the defaults that a new topic gets now. */
    public TopicDefaults defaults() {
        return defaults.resolve(image.get());
    }

    /** Returns true while a missing topic may only be missing from the metadata, and have logs with records. */
    public boolean isMetadataUnconfirmed() {
        return image.get().isUnconfirmed();
    }

    /** Creates a topic. A partition count or replication factor of 0 selects the default. */
    public CompletableFuture<MetadataCommandReply> create(
            String name,
            int partitionCount,
            int replicationFactor,
            Map<String, String> settings,
            boolean validateOnly) {
        return submit(
                name,
                settings,
                List.of(),
                () -> topic(name, partitionCount, replicationFactor, settings, validateOnly));
    }

    /** Creates a topic that a client has merely asked for, with the defaults. */
    public CompletableFuture<MetadataCommandReply> createAutomatically(String name) {
        return createAutomatically(name, 0, Map.of(), false);
    }

    /** Creates a topic that no user has asked for. It never takes the name of a deleted topic that can be restored. */
    public CompletableFuture<MetadataCommandReply> createAutomatically(
            String name, int partitionCount, Map<String, String> settings, boolean validateOnly) {
        ClusterImage now = image.get();
        // A client asks again and again while it waits for a mirror or a restore, which must not fill the metadata log.
        return MirrorOwnership.checkNewName(now, name)
                .or(() -> DeletedTopicNames.checkAutomaticCreation(now, name))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> submit(name, settings, List.of(), () -> {
                    MetadataCommand.CreateTopic create = topic(name, partitionCount, 0, settings, validateOnly);
                    return now.supports(Feature.AUTOMATIC_CREATIONS) ? create.automatic() : create;
                }));
    }

    /** Creates a topic with an explicit replica list for each partition, preferred leader first. */
    public CompletableFuture<MetadataCommandReply> create(
            String name, List<List<Integer>> replicas, Map<String, String> settings, boolean validateOnly) {
        return placed(
                replicas,
                chosen -> submit(
                        name,
                        settings,
                        List.of(),
                        () -> new MetadataCommand.PlaceTopic(topic(name, 0, 0, settings, validateOnly), chosen)));
    }

    private MetadataCommand.CreateTopic topic(
            String name,
            int partitionCount,
            int replicationFactor,
            Map<String, String> settings,
            boolean validateOnly) {
        return new MetadataCommand.CreateTopic(
                new TopicId(random.nextLong(), random.nextLong()),
                name,
                partitionCount,
                replicationFactor,
                stored(settings),
                defaults(),
                random.nextLong(),
                false,
                validateOnly,
                false);
    }

    /** The settings that a topic has if it is created with these. */
    public SortedMap<String, String> stored(Map<String, String> settings) {
        Map<String, String> all = new TreeMap<>(settings);
        newTopicSettings.forEach((key, value) -> all.merge(key, value, (own, usual) -> own.isBlank() ? usual : own));
        return SettingChange.ofTopic(all, List.of()).set();
    }

    private static CompletableFuture<MetadataCommandReply> placed(
            List<List<Integer>> replicas,
            Function<List<List<BrokerId>>, CompletableFuture<MetadataCommandReply>> change) {
        List<RequestedReplicas> requested =
                replicas.stream().map(RequestedReplicas::new).toList();
        Optional<String> fault = requested.size() > TopicNameAndConfigValidator.PARTITIONS_MAX
                ? Optional.of("replicas of " + requested.size() + " partitions, at most "
                        + TopicNameAndConfigValidator.PARTITIONS_MAX + " are allowed")
                : requested.stream().flatMap(each -> each.fault().stream()).findFirst();
        return fault.isPresent()
                ? CompletableFuture.completedFuture(
                        MetadataCommandReply.refused(ErrorCode.INVALID_REQUEST, fault.get()))
                : change.apply(requested.stream().map(RequestedReplicas::ids).toList());
    }

    /** Deletes a topic. If an id is given, a topic with that name but another id is kept. */
    public CompletableFuture<MetadataCommandReply> delete(String name, Optional<TopicId> id) {
        return submit(name, Map.of(), List.of(), () -> new MetadataCommand.DeleteTopic(name, id));
    }

    /** Adds partitions up to a total of {@code partitionCount}. */
    public CompletableFuture<MetadataCommandReply> addPartitions(String name, int partitionCount) {
        return submit(
                name,
                Map.of(),
                List.of(),
                () -> new MetadataCommand.AddPartitions(name, partitionCount, random.nextLong(), 0));
    }

    /** Adds partitions with an explicit replica list for each new one, preferred leader first. */
    public CompletableFuture<MetadataCommandReply> addPartitions(
            String name, int partitionCount, List<List<Integer>> replicas) {
        return placed(
                replicas,
                chosen -> submit(
                        name,
                        Map.of(),
                        List.of(),
                        () -> new MetadataCommand.PlacePartitions(
                                new MetadataCommand.AddPartitions(name, partitionCount, random.nextLong(), 0),
                                chosen)));
    }

    /** Changes settings; those that are removed, or have an empty value, go back to the default. An empty cleanup policy keeps all records. */
    public CompletableFuture<MetadataCommandReply> alter(
            String name, Map<String, String> set, Collection<String> removed, boolean validateOnly) {
        return submit(name, set, removed, () -> {
            ClusterImage now = image.get();
            Map<String, String> own = now.topic(name)
                    .<Map<String, String>>map(TopicImage::configs)
                    .orElse(Map.of());
            SettingChange change = SettingChange.ofTopic(set, removed)
                    .withDefaults(defaults.resolve(now), own)
                    .keepingDefaults(newTopicSettings, own);
            return new MetadataCommand.AlterTopic(name, change.set(), change.removed(), validateOnly);
        });
    }

    /** Submits the command, unless the client's texts in it are too long for the metadata log, or a value cannot hold. */
    private CompletableFuture<MetadataCommandReply> submit(
            String name, Map<String, String> settings, Collection<String> keys, Supplier<MetadataCommand> command) {
        return (name.length() > TopicNameAndConfigValidator.NAME_CHARS_MAX
                        ? TopicNameAndConfigValidator.checkName(name)
                        : checkSizes("topic '" + name + "'", settings, keys)
                                .or(() -> SettingLimitChecker.refusalOfTopic(settings, onExcess)))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> submit(command.get()));
    }

    private CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        Optional<MetadataCommandReply> refusal = command instanceof MetadataCommand.AlterTopic change
                ? MirrorCommandHandler.checkKeepsPolicy(image.get(), change)
                : Optional.empty();
        return refusal.or(() -> policies.refusal(image.get(), command))
                .or(() -> conflicts.refusal(image.get(), command))
                .or(() -> NewTopicReplicaGuard.refusal(image.get(), command))
                .or(() -> excessOfAutomaticCreation(command))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> controller.submit(command));
    }

    /** A client that has merely asked for a topic does not wait for the quorum's refusal, and asks again and again. */
    private Optional<MetadataCommandReply> excessOfAutomaticCreation(MetadataCommand command) {
        return command instanceof MetadataCommand.CreateTopic create && create.isAutomatic()
                ? Optional.of(MetadataCommandDispatcher.validate(image.get(), create))
                        .filter(reply -> reply.error() == ErrorCode.POLICY_VIOLATION)
                : Optional.empty();
    }

    /**
     * Refuses too many or too long settings. Their content is validated where the command is applied, but an oversized
     * command would never get there.
     *
     * @param owner the owner of the settings, for the error message
     */
    static Optional<MetadataCommandReply> checkSizes(
            String owner, Map<String, String> settings, Collection<String> keys) {
        if (settings.size() + keys.size() > SETTINGS_MAX) {
            return Optional.of(MetadataCommandReply.refused(
                    ErrorCode.INVALID_CONFIG,
                    settings.size() + keys.size() + " settings for " + TopicNameAndConfigValidator.abbreviate(owner)
                            + ", at most " + SETTINGS_MAX + " are allowed"));
        }
        Stream<String> values = settings.entrySet().stream()
                .filter(setting -> setting.getValue().length() > REPLICA_LIST_CHARS_MAX
                        || !REPLICA_LISTS.contains(setting.getKey()))
                .map(Map.Entry::getValue);
        return Stream.of(settings.keySet().stream(), values, keys.stream())
                .flatMap(Function.identity())
                .filter(text -> text.length() > SETTING_CHARS_MAX)
                .findFirst()
                .map(text -> MetadataCommandReply.refused(
                        ErrorCode.INVALID_CONFIG,
                        "a setting of " + TopicNameAndConfigValidator.abbreviate(owner) + " has '"
                                + TopicNameAndConfigValidator.abbreviate(text)
                                + "', at most " + SETTING_CHARS_MAX + " characters are allowed, and "
                                + REPLICA_LIST_CHARS_MAX + " in a list of throttled replicas"));
    }
}
