package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand.AlterTopic;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Handles the metadata command that changes the settings of an existing topic. */
public final class AlterTopicSettingsHandler {
    private static final String CLEANUP_POLICY = RetentionSettingTable.CLEANUP_POLICY.topicKey();

    private AlterTopicSettingsHandler() {}

    static MetadataCommandResult alter(ClusterImage image, AlterTopic command, PartitionChangeBuilder.Factory drafts) {
        Optional<TopicImage> found = image.topic(command.name());
        if (found.isEmpty()) {
            return MetadataCommandResult.refused(
                    ErrorCode.UNKNOWN_TOPIC,
                    "no topic has the name '" + TopicNameAndConfigValidator.abbreviate(command.name()) + "'");
        }
        return alter(image, found.get(), command, drafts);
    }

    /** Changes this topic. Its minimum ISR and flush mode also follow the image's {@link DurabilityDefaults}. */
    static MetadataCommandResult alter(
            ClusterImage image, TopicImage topic, AlterTopic command, PartitionChangeBuilder.Factory drafts) {
        Optional<MetadataCommandReply> refusal = check(topic, command, image.metadataVersion());
        if (refusal.isPresent()) {
            return new MetadataCommandResult(List.of(), refusal.get());
        }
        TopicImage altered = altered(image, topic, command);
        Optional<MetadataCommandReply> conflict =
                RemoteLogMetadataCommandHandler.checkCompaction(image, topic, altered);
        if (conflict.isPresent()) {
            return new MetadataCommandResult(List.of(), conflict.get());
        }
        MetadataCommandReply reply = MetadataCommandReply.ok(new MetadataCommandReply.TopicOutcome(
                topic.id(), topic.partitions().size(), topic.replicationFactor()));
        if (command.validateOnly() || altered.equals(topic)) {
            return new MetadataCommandResult(List.of(), reply);
        }
        List<MetadataRecord> records = new ArrayList<>();
        records.add(altered.toRecord());
        records.addAll(RemoteLogMetadataCommandHandler.fencingRecords(image, topic, altered));
        for (PartitionImage partition : topic.partitions()) {
            // A proposal of the commit mode QUORUM must not be accepted after the leader has counted page caches.
            boolean endsQuorum = topic.flushMode() == FlushMode.QUORUM && altered.flushMode() != FlushMode.QUORUM;
            if (endsQuorum || altered.effectiveMinIsr(partition) != topic.effectiveMinIsr(partition)) {
                records.add(underNewMinimum(altered, partition, drafts).toRecord(topic.id()));
            }
        }
        return new MetadataCommandResult(records, reply);
    }

    /** Returns the topic with the settings that it has after this command, whose values must be valid. */
    public static TopicImage altered(ClusterImage image, TopicImage topic, AlterTopic command) {
        NavigableMap<String, String> configs = new TreeMap<>(topic.configs());
        configs.putAll(command.set());
        command.remove().forEach(configs::remove);
        // Until the cluster has defaults, a topic keeps the values that the command does not name.
        Map<String, String> defaults = DurabilityDefaults.of(image);
        Map<String, String> layered =
                defaults.isEmpty() ? command.set() : DurabilityDefaults.layered(defaults, configs);
        int minimum = DurabilityDefaults.minimum(layered, topic.minInsyncReplicas());
        FlushMode flushMode = DurabilityDefaults.flushMode(layered, topic.flushMode());

        return new TopicImage(
                topic.id(),
                topic.name(),
                minimum,
                flushMode,
                configs,
                topic.internal(),
                topic.growth(),
                topic.restoredEpoch(),
                topic.restoredMs(),
                topic.partitions());
    }

    /**
     * Returns the partition in a new partition epoch, which invalidates the proposals that were made under the old
     * minimum. The election rules see the ISR again under the new one.
     */
    private static PartitionImage underNewMinimum(
            TopicImage topic, PartitionImage partition, PartitionChangeBuilder.Factory drafts) {
        PartitionChangeBuilder draft = drafts.begin(topic, partition);
        draft.changeIsr(partition.isr());
        return draft.buildWithNewEpoch();
    }

    private static Optional<MetadataCommandReply> check(TopicImage topic, AlterTopic command, int metadataVersion) {
        Optional<MetadataCommandReply> refusal = TopicNameAndConfigValidator.checkConfigs(
                        command.set(), metadataVersion)
                .or(() -> TopicNameAndConfigValidator.checkKeys(command.remove(), metadataVersion));
        if (refusal.isPresent()) {
            return refusal;
        }
        Set<String> removed = new TreeSet<>(command.remove());
        // A value that is set and removed at once goes back to the default. The command carries the sender's, which
        // applies until the cluster has its own.
        String minimum = TopicSettingTable.MIN_INSYNC_REPLICAS.topicKey();
        String flushMode = TopicSettingTable.FLUSH_MODE.topicKey();
        for (String own : List.of(minimum, flushMode)) {
            if (removed.remove(own) && !command.set().containsKey(own)) {
                return invalid("topic setting " + own
                        + " cannot be removed, because every topic has its own value; set it instead");
            }
        }
        for (String key : removed) {
            if (command.set().containsKey(key)) {
                return invalid("topic setting " + key + " cannot be both set and removed");
            }
        }
        String remote = RemoteStorageSettingTable.REMOTE_STORAGE.topicKey();
        if (topic.internal()
                && RemoteStorageSettingTable.REMOTE_STORAGE
                        .ofTopic(command.set())
                        .orElse(false)) {
            return invalid("topic setting " + remote + " does not apply to the internal topic '" + topic.name() + "'");
        }
        // Without its compaction the topic of consumer groups would forget committed offsets by their age.
        return topic.internal() && isTouched(command, CLEANUP_POLICY)
                ? invalid("topic setting " + CLEANUP_POLICY + " of '" + topic.name() + "' is managed by the brokers")
                : Optional.empty();
    }

    private static boolean isTouched(AlterTopic command, String key) {
        return command.set().containsKey(key) || command.remove().contains(key);
    }

    private static Optional<MetadataCommandReply> invalid(String message) {
        return Optional.of(MetadataCommandReply.refused(ErrorCode.INVALID_CONFIG, message));
    }
}
