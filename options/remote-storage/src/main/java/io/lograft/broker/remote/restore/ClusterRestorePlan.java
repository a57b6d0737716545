package io.lograft.broker.remote.restore;

import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.remote.format.BackedUpRetentionSettings;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.Amount;
import io.lograft.model.PartitionId;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Determines which topics are recreated when a cluster is restored from remote storage. Its inputs are a metadata
 * backup and each partition's manifest (the list of its uploaded objects). Does no I/O.
 */
final class ClusterRestorePlan {
    private static final Comparator<RestorableRemoteLog> BY_UPLOAD =
            Comparator.comparingLong(log -> log.pointer().extent().uploadedMs());

    /** A topic as it is created, and those of its partitions that have a manifest. */
    record PlannedTopic(DeletedTopicRecord shape, List<RestorableRemoteLog> logs) {
        TopicId id() {
            return shape.topic().id();
        }

        /** Returns the shape with the time from which retention waits for the topic's readers. */
        DeletedTopicRecord resumedAt(long timeMs) {
            TopicRecord topic = shape.topic();
            return new DeletedTopicRecord(
                    topic.with(topic.configs(), topic.growth().resumedAt(timeMs)),
                    shape.partitionCount(),
                    shape.replicationFactor(),
                    shape.deletedMs(),
                    shape.isPurging(),
                    shape.nextEpoch(),
                    shape.uploadedTails(),
                    shape.wasNameReused());
        }
    }

    private final ClusterImage saved;
    private final int epochMin;
    private final Map<String, String> defaults;
    private final SortedMap<String, PlannedTopic> topics = new TreeMap<>();
    private final List<PlannedTopic> deletedTopics = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** {@code defaults} are those of the restored cluster for topics. */
    ClusterRestorePlan(
            ClusterImage saved,
            List<RestorableRemoteLogFinder.Found> found,
            long wallMs,
            Map<String, String> defaults) {
        this.defaults = defaults;
        this.saved = saved;
        this.epochMin = MetadataBackupRestorer.epochAt(wallMs);
        Map<TopicId, List<RestorableRemoteLog>> logs = found.stream()
                .flatMap(one -> one.log().stream())
                .filter(log -> !log.isGivenUpIn(saved))
                .collect(Collectors.groupingBy(log -> log.id().topic(), TreeMap::new, Collectors.toList()));
        for (TopicImage topic : saved.topics()) {
            List<RestorableRemoteLog> own =
                    Optional.ofNullable(logs.remove(topic.id())).orElse(List.of());
            if (!topic.internal()) {
                add(RestoreMetadataCommandHandler.asDeletedTopic(topic), own);
            }
        }
        for (DeletedTopicRecord deleted : saved.remote().deletedTopics().values()) {
            List<RestorableRemoteLog> own =
                    Optional.ofNullable(logs.remove(deleted.topic().id())).orElse(List.of());
            deletedTopics.add(planned(deleted, deleted.isPurging() ? List.of() : own));
            noteLaterUploads(deleted, own);
        }
        // Of two such topics with one name, the one that has uploaded last gets it.
        logs.values().stream()
                .sorted(Comparator.comparing(ClusterRestorePlan::newest, BY_UPLOAD.reversed()))
                .forEach(this::addUnknown);
        found.forEach(one -> notes.addAll(one.notes()));
        noteWhatIsLeftOut();
    }

    private void add(DeletedTopicRecord shape, List<RestorableRemoteLog> logs) {
        boolean discards =
                TopicTieredStorageConfig.of(shape.topic().configs()).mode() == TopicTieredStorageConfig.Mode.DISCARD;
        PlannedTopic planned = planned(shape, discards ? List.of() : logs);
        topics.put(shape.topic().name(), planned);
        planned.logs().forEach(log -> log.damage().ifPresent(notes::add));
    }

    /** A manifest may know of partitions that were added after the backup. */
    private PlannedTopic planned(DeletedTopicRecord shape, List<RestorableRemoteLog> logs) {
        int partitionCount =
                logs.stream().mapToInt(log -> log.topic().partitionCount()).reduce(shape.partitionCount(), Math::max);
        int epoch = logs.stream().mapToInt(log -> log.leaderEpoch() + 2).reduce(epochMin, Math::max);
        var grown = DeletedTopicRecord.withoutKnownUploads(
                withFormerRetention(shape.topic(), logs),
                partitionCount,
                shape.replicationFactor(),
                shape.deletedMs(),
                shape.isPurging(),
                shape.nextEpoch());
        return new PlannedTopic(grown.undated(epoch), logs);
    }

    /** The former brokers may have differed, so the value counts that keeps most. */
    private TopicRecord withFormerRetention(TopicRecord topic, List<RestorableRemoteLog> logs) {
        SortedMap<String, String> kept = new TreeMap<>();
        Map<String, String> present = new TreeMap<>(defaults);
        for (RestorableRemoteLog log : logs) {
            kept.putAll(BackedUpRetentionSettings.requiredOverrides(
                    present, log.topic().settings()));
            present.putAll(kept);
        }
        kept.keySet().removeAll(topic.configs().keySet());
        if (!kept.isEmpty()) {
            notes.add("topic " + topic.name()
                    + " gets the values that held last as its own settings, because this cluster's defaults could delete its records: "
                    + kept);
        }
        kept.putAll(topic.configs());
        return topic.with(kept, topic.growth());
    }

    /** Such uploads are the topic's last records before its deletion, or show that it was restored after the backup. */
    private void noteLaterUploads(DeletedTopicRecord deleted, List<RestorableRemoteLog> logs) {
        boolean hasGrown = logs.stream()
                .anyMatch(log -> log.pointer().extent().endOffset()
                        > saved.remote().log(log.id()).extent().endOffset());
        if (hasGrown && !deleted.isPurging()) {
            TopicRecord topic = deleted.topic();
            notes.add("a topic " + topic.name() + " is deleted in the backup and stays so, but has later uploads;"
                    + " if it was in use again, run this before remote.storage.delete.delay.ms has passed: "
                    + ShellCommand.lograft("topic restore")
                            .argument(topic.name())
                            .option("--id", topic.id()));
        }
    }

    private static RestorableRemoteLog newest(List<RestorableRemoteLog> logs) {
        return logs.stream().max(BY_UPLOAD).orElseThrow();
    }

    /** A topic that was created after the backup is described by its manifests. */
    private void addUnknown(List<RestorableRemoteLog> logs) {
        RestorableRemoteLog newest = newest(logs);
        RemoteManifest.Topic topic = newest.topic();
        TopicId id = newest.id().topic();
        boolean isNameTaken = topics.containsKey(topic.name());
        String name = isNameTaken ? PostBackupTopicRecovery.nameWithId(topic.name(), id) : topic.name();
        if (isNameTaken) {
            notes.add("two topics have had the name " + topic.name() + ", so one comes back as " + name);
        }
        notes.add("the backup lacks topic " + name + ", so its settings come from its manifests");
        // These two are replaced by the manifest's settings, which always have them.
        TopicRecord record = TopicRecord.neverRestored(
                id,
                name,
                TopicDefaults.STANDARD.minInsyncReplicas(),
                TopicDefaults.STANDARD.flushMode(),
                topic.settings(),
                false);
        add(
                DeletedTopicRecord.withoutKnownUploads(
                        record, topic.partitionCount(), topic.replicationFactor(), 0, false, 0),
                logs);
    }

    private void noteWhatIsLeftOut() {
        List<String> mirrored = saved.topics().stream()
                .filter(topic -> saved.mirrors().readOnlyLink(topic.id()).isPresent())
                .map(TopicImage::name)
                .sorted()
                .toList();
        if (!mirrored.isEmpty()) {
            notes.add("mirrors are not restored, so their topics become writable: " + Amount.some(mirrored));
        }
        List<String> brokers = saved.settingsOwners().stream()
                .filter(owner -> owner.kind() == SettingsOwner.Kind.BROKER)
                .filter(owner -> !saved.settings(owner).keySet().stream().allMatch(DynamicSettings::isAnnounced))
                .map(SettingsOwner::name)
                .toList();
        if (!brokers.isEmpty()) {
            notes.add("the settings of single brokers are not restored: broker " + Amount.some(brokers));
        }
        SortedMap<String, String> limits = RestoredSettings.connectionLimits(saved);
        if (!limits.isEmpty()) {
            notes.add("the connection limits are not restored, because they could lock out this cluster's clients: "
                    + limits);
        }
    }

    /** Returns the topics, ordered by name. */
    List<PlannedTopic> topics() {
        return List.copyOf(topics.values());
    }

    /** Where the partitions of those topics begin and end. A partition that is missing here is not restored. */
    SortedMap<PartitionId, RemoteExtent> extents() {
        SortedMap<PartitionId, RemoteExtent> extents = new TreeMap<>();
        for (PlannedTopic topic : topics.values()) {
            for (int partition = 0; partition < topic.shape().partitionCount(); partition++) {
                RemoteLogRecord known = saved.remote().log(new PartitionId(topic.id(), partition));
                extents.put(known.id(), known.hasManifest() ? RemoteExtent.NONE : known.extent());
            }
            topic.logs().forEach(log -> extents.put(log.id(), log.pointer().extent()));
        }
        return extents;
    }

    /** Returns the topics that are restored in the deleted state. */
    List<PlannedTopic> deletedTopics() {
        return deletedTopics;
    }

    List<String> notes() {
        return notes;
    }
}
