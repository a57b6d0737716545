package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorOffsetBarrier.Snapshot;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.SettingSection;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The settings and start offsets that a mirror copies from a queue in the source cluster to the local queue.
 * {@link MirrorOffsetBarrier} delays each start offset until the records that the source had at that time are mirrored.
 * Until a partition's start offset is first copied, the local queue starts at the partition's first record. So a
 * failover can redeliver records, but skips none. Does no I/O.
 *
 * @param starts the unfinished records of each partition; {@link #UNKNOWN} keeps the local state, if the queue already
 *     has one
 * @param notes messages that explain what is not copied
 */
public record MirroredQueueSyncPlan(
        SortedMap<String, String> settings, SortedMap<PartitionId, UnfinishedQueueRecords> starts, List<String> notes) {
    public static final UnfinishedQueueRecords UNKNOWN = UnfinishedQueueRecords.allFrom(-1);
    private static final UnfinishedQueueRecords ALL = UnfinishedQueueRecords.allFrom(0);

    /** The queues that read mirrored partitions, by name. */
    public static SortedMap<String, MirroredQueueSyncPlan> all(
            ClusterImage image, MirrorOffsetBarrier barrier, MirrorOffsetBarrier.Copies copies) {
        Optional<Snapshot> reached = barrier.reached(copies);
        Map<TopicPartition, Long> safeEnds = reached.map(copies::endsFor).orElse(Map.of());
        // The results of finished jobs may have been in the topic that was deleted here.
        UnfinishedQueueRecords otherwise = barrier.overtaken(copies).isPresent() ? ALL : UNKNOWN;
        SortedMap<String, MirroredQueueSyncPlan> all = new TreeMap<>();
        barrier.waiting()
                .or(() -> reached)
                .ifPresent(newest -> newest.groups().forEach((name, queue) -> {
                    if (queue.kind() == GroupState.Kind.QUEUE) {
                        Map<TopicPartition, SourceClusterClient.Position> safe = reached.map(
                                        snapshot -> snapshot.groups().get(name))
                                .filter(former -> former.kind() == GroupState.Kind.QUEUE)
                                .map(GroupState::offsets)
                                .orElse(Map.of());
                        MirroredQueueSyncPlan copy = withoutStarts(image, name, queue.settings());
                        for (TopicPartition partition : queue.offsets().keySet()) {
                            UnfinishedQueueRecords start =
                                    safe.containsKey(partition) && safeEnds.containsKey(partition)
                                            ? safe.get(partition).unfinished().upTo(safeEnds.get(partition))
                                            : otherwise;
                            mirrored(image, partition)
                                    .filter(id -> newest.ends().containsKey(partition))
                                    .ifPresent(id -> copy.starts.put(id, start));
                        }
                        all.put(name, copy);
                    }
                }));
        all.values().removeIf(copy -> copy.starts.isEmpty());
        return all;
    }

    private static Optional<PartitionId> mirrored(ClusterImage image, TopicPartition partition) {
        return image.topic(partition.topic())
                .flatMap(topic -> image.mirrors().readOnlyLink(topic.id()))
                .map(link -> new PartitionId(link.topic(), partition.partition()))
                .filter(id -> image.partition(id).isPresent());
    }

    /** Returns sentences about the settings of a source's queue that cannot work here. */
    public static List<String> notesOn(ClusterImage image, String name, Map<String, String> atSource) {
        return withoutStarts(image, name, atSource).notes();
    }

    private static MirroredQueueSyncPlan withoutStarts(ClusterImage image, String name, Map<String, String> atSource) {
        MirroredQueueSyncPlan copy = new MirroredQueueSyncPlan(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
        String queue = "queue " + TopicNameAndConfigValidator.abbreviate(name);
        atSource.forEach((key, value) -> {
            if (isCopied(key) && SettingTable.ofGroups().get(key).allows(value)) {
                copy.settings.put(key, value);
            } else if (isCopied(key)) {
                copy.notes.add(queue + ": this cluster does not allow the source's value of " + key);
            }
        });
        QueueSettingTable.SHARE_DEAD_LETTER_TOPIC
                .ofGroup(copy.settings)
                .filter(letters -> !letters.isEmpty() && image.topic(letters).isEmpty())
                .ifPresent(letters -> copy.notes.add(
                        queue + " lacks its dead-letter topic " + letters + " here; mirror or create it"));
        return copy;
    }

    private static boolean isCopied(String key) {
        return SettingTable.ofGroups().containsKey(key)
                && SettingTable.ofGroups().get(key).section() == SettingSection.QUEUES;
    }

    /**
     * Refuses to change a queue that reads other topics here than the mirror's. The source would otherwise choose where
     * their records go as dead letters.
     */
    public static void requireOwnTopics(ClusterImage image, String mirror, List<String> topicsHere) {
        boolean readsOthers = topicsHere.stream()
                .flatMap(name -> image.topic(name).stream())
                .anyMatch(topic -> image.mirrors()
                        .link(topic.id())
                        .filter(link -> link.mirror().equals(mirror))
                        .isEmpty());
        if (readsOthers) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST, "a queue of that name reads topics here that this mirror does not copy");
        }
    }

    /** The change that gives the queue these settings; empty if it has them. */
    public Optional<MetadataCommand> changeOf(ClusterImage image, String name) {
        SettingsOwner owner = SettingsOwner.group(name);
        Map<String, String> here = new TreeMap<>(image.settings(owner));
        here.keySet().removeIf(key -> !isCopied(key));
        SortedSet<String> removed = new TreeSet<>(here.keySet());
        removed.removeAll(settings.keySet());
        return here.equals(settings)
                ? Optional.empty()
                : Optional.of(new MetadataCommand.AlterSettings(owner, settings, removed, false));
    }

    /** The resets that are needed, given the queue's starts here. A start also goes back, as after a redrive. */
    public SortedMap<PartitionId, UnfinishedQueueRecords> resets(Map<PartitionId, UnfinishedQueueRecords> here) {
        SortedMap<PartitionId, UnfinishedQueueRecords> resets = new TreeMap<>();
        here.forEach((partition, present) -> {
            UnfinishedQueueRecords wanted = starts.get(partition);
            if (present.startOffset() < 0 || (wanted.startOffset() >= 0 && !wanted.equals(present))) {
                resets.put(partition, wanted.from(0));
            }
        });
        return resets;
    }
}
