package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommand.AlterSettings;
import io.lograft.metadata.command.MetadataCommand.AlterTopic;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the combination of settings that applies to a topic, whichever layer each value comes from. A change is applied to a copy
 * of the metadata, and refused if a topic then has a conflict that it did not have. So a topic's setting, a default and a removal
 * all meet the same rule, in any order.
 *
 * <p>The broker that takes a request runs this, because the quorum knows no files. It assumes that all brokers have its own file.
 * A changed file cannot be refused, so the leaders keep the records safe and report the conflict. Pure.
 *
 * @param configured returns the plain value of a setting in this broker's file
 */
public record TopicSettingConflictFinder(Function<Setting<?>, Optional<String>> configured) {
    /** The finder of a broker whose file has only defaults. */
    public static final TopicSettingConflictFinder UNCONFIGURED =
            new TopicSettingConflictFinder(setting -> Optional.empty());

    /** Returns a refusal if the command would create a conflict. All other faults are left to the quorum. */
    public Optional<MetadataCommandReply> refusal(ClusterImage image, MetadataCommand command) {
        return switch (command) {
            case AlterTopic alter ->
                refusal(
                        image,
                        new AlterTopic(alter.name(), alter.set(), alter.remove(), false),
                        image.topic(alter.name()).stream().map(Topic::of));
            case AlterSettings alter
            when alter.owner().kind() != SettingsOwner.Kind.GROUP ->
                refusal(
                        image,
                        new AlterSettings(alter.owner(), alter.set(), alter.remove(), false),
                        Stream.concat(
                                image.topics().stream().map(Topic::of),
                                image.remote().deletedTopics().values().stream()
                                        .filter(deleted -> !deleted.isPurging())
                                        .map(Topic::of)));
            default -> Optional.empty();
        };
    }

    /** A topic that exists, or a deleted one that can be restored. {@code overrides} returns its settings in an image at a broker. */
    private record Topic(
            TopicId id,
            String name,
            boolean isDeleted,
            BiFunction<ClusterImage, BrokerId, Map<String, String>> overrides) {
        static Topic of(TopicImage topic) {
            return new Topic(
                    topic.id(),
                    topic.name(),
                    false,
                    (image, broker) -> new SettingLayers(image, broker)
                            .overrides(image.topic(topic.id()).orElseThrow()));
        }

        static Topic of(DeletedTopicRecord deleted) {
            return new Topic(
                    deleted.topic().id(),
                    deleted.topic().name(),
                    true,
                    (image, broker) -> new SettingLayers(image, broker).overrides(deleted));
        }
    }

    private Optional<MetadataCommandReply> refusal(
            ClusterImage before, MetadataCommand change, Stream<Topic> affected) {
        List<Topic> tiered = affected.filter(topic -> readsFromRemoteStorage(before, topic.id()))
                .toList();
        if (tiered.isEmpty()) {
            return Optional.empty();
        }
        long index = before.index() + 1;
        ClusterImage after = before.apply(
                index, MetadataCommandDispatcher.decide(before, index, change).records());
        return tiered.stream()
                .filter(topic -> !compactingBrokers(before, topic).containsAll(compactingBrokers(after, topic)))
                .findFirst()
                .map(topic -> change instanceof AlterTopic ? refusalToCompact(topic.name()) : refusalOfDefault(topic));
    }

    private static boolean readsFromRemoteStorage(ClusterImage image, TopicId topic) {
        return image.remote().logs(topic).stream().anyMatch(log -> log.extent().isTier());
    }

    /** Any broker may get a replica later, so all count. */
    private Set<BrokerId> compactingBrokers(ClusterImage image, Topic topic) {
        Setting<Set<String>> policy = RetentionSettingTable.CLEANUP_POLICY;
        return image.brokers().keySet().stream()
                .filter(broker -> policy.ofTopic(topic.overrides().apply(image, broker))
                        .or(() -> configured.apply(policy).map(policy::read))
                        .orElse(Set.of())
                        .contains(RetentionSettingTable.COMPACT))
                .collect(Collectors.toSet());
    }

    static MetadataCommandReply refusalToCompact(String topic) {
        return MetadataCommandReply.refused(
                ErrorCode.INVALID_CONFIG,
                "topic " + topic + " cannot be compacted, because it has records in remote storage."
                        + " To delete those first, set remote.storage.enable=false and"
                        + " remote.log.delete.on.disable=true");
    }

    private static MetadataCommandReply refusalOfDefault(Topic topic) {
        return MetadataCommandReply.refused(
                ErrorCode.INVALID_CONFIG,
                "this default would compact topic " + topic.name()
                        + ", which has records in remote storage. Give such topics their own "
                        + RetentionSettingTable.CLEANUP_POLICY.topicKey() + "=delete first"
                        + (topic.isDeleted() ? ". This one is deleted, so restore it for that, or purge it" : ""));
    }
}
