package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.broker.mirror.MirrorLocalOffsets.Group;
import io.lograft.broker.mirror.MirrorLocalOffsets.Offset;
import io.lograft.broker.mirror.SourceClusterClient.Edge;
import io.lograft.broker.mirror.runtime.MirrorTargetClusterClient.ListedGroups;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/**
 * Reads where the groups and queues of this cluster stand in some topics, and where those topics start and end. It throws
 * {@link RequestFailedException} rather than leave anything out. For tasks.
 */
final class MirrorLocalOffsetReader {
    private static final int GROUPS_AT_ONCE = 20;
    private static final int LEADERS_AT_ONCE = 20;
    private static final int PARTITIONS_PER_CALL = 1_000;

    private final MirrorContext context;
    private final ClusterImage image;
    private final SortedMap<PartitionId, TopicPartition> partitions = new TreeMap<>();

    /** Topics that do not exist are left out. */
    MirrorLocalOffsetReader(MirrorContext context, Collection<String> topics) {
        this.context = context;
        this.image = context.image();
        topics.stream()
                .flatMap(name -> image.topic(name).stream())
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> partitions.put(
                                new PartitionId(topic.id(), partition.partition()),
                                new TopicPartition(topic.name(), partition.partition()))));
    }

    MirrorLocalOffsets read() {
        if (partitions.isEmpty()) {
            return MirrorLocalOffsets.NONE;
        }
        // The starts come first. A group that deletes its input meanwhile would else seem to have skipped it.
        SortedMap<TopicPartition, Long> starts = edges(Edge.LOG_START);
        List<Offset> offsets = Task.each(groups(), GROUPS_AT_ONCE, this::offsetsOf).stream()
                .flatMap(List::stream)
                .toList();
        return new MirrorLocalOffsets(offsets, starts);
    }

    /** Returns the log starts or the high watermarks. */
    SortedMap<TopicPartition, Long> edges(Edge edge) {
        SortedMap<Integer, List<PartitionId>> byLeader = new TreeMap<>();
        for (PartitionId id : partitions.keySet()) {
            PartitionImage partition = image.partition(id).orElseThrow();
            if (!partition.hasLeader()) {
                throw new RequestFailedException(
                        ErrorCode.LEADER_NOT_AVAILABLE, partitions.get(id) + " has no leader here");
            }
            byLeader.computeIfAbsent(partition.leader(), first -> new ArrayList<>())
                    .add(id);
        }
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        Task.each(
                        List.copyOf(byLeader.keySet()),
                        LEADERS_AT_ONCE,
                        leader -> edgesAt(leader, byLeader.get(leader), edge))
                .forEach(found -> offsets.putAll(found));
        return offsets;
    }

    private Map<TopicPartition, Long> edgesAt(int leader, List<PartitionId> led, Edge edge) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (List<PartitionId> part :
                led.stream().gather(Gatherers.windowFixed(PARTITIONS_PER_CALL)).toList()) {
            await(context.peers().offsets(new BrokerId(leader), part, edge))
                    .forEach((id, offset) -> offsets.put(partitions.get(id), offset));
        }
        return offsets;
    }

    /** A broker lists only the groups that it coordinates at that moment, so no coordinator may change meanwhile. */
    private List<Group> groups() {
        List<PartitionImage> shards = shards(image);
        if (!shards.stream().allMatch(PartitionImage::hasLeader)) {
            throw noCoordinator();
        }
        List<ListedGroups> listed = await(Futures.all(shards.stream()
                .map(PartitionImage::leader)
                .distinct()
                .map(leader -> context.peers().groups(new BrokerId(leader)))
                .toList()));
        boolean areAllListed = shards.stream().allMatch(shard -> isListed(shard, listed));
        if (!areAllListed || !epochs(shards(context.image())).equals(epochs(shards))) {
            throw noCoordinator();
        }
        return listed.stream().flatMap(one -> one.groups().stream()).toList();
    }

    private static boolean isListed(PartitionImage shard, List<ListedGroups> listed) {
        return listed.stream()
                .anyMatch(one -> one.leaderEpochs().getOrDefault(shard.partition(), -1) == shard.leaderEpoch());
    }

    private static List<PartitionImage> shards(ClusterImage image) {
        return image.topic(InternalTopic.OFFSETS.topicName())
                .map(TopicImage::partitions)
                .orElse(List.of());
    }

    private static List<Integer> epochs(List<PartitionImage> shards) {
        return shards.stream().map(PartitionImage::leaderEpoch).toList();
    }

    private static RequestFailedException noCoordinator() {
        return new RequestFailedException(
                ErrorCode.COORDINATOR_NOT_AVAILABLE, "not all groups here have a coordinator now");
    }

    private List<Offset> offsetsOf(Group group) {
        if (group.isQueue()) {
            return startsOf(group, Set.copyOf(await(context.peers().queueTopics(group.name()))));
        }
        var committed = await(context.peers().committed(group.name()));
        return committed.keySet().stream()
                .filter(id -> partitions.containsKey(id) && committed.get(id).offset() >= 0)
                .sorted()
                .map(id -> new Offset(
                        group,
                        partitions.get(id),
                        committed.get(id).offset(),
                        0,
                        !committed.get(id).isMirrored()))
                .toList();
    }

    private List<Offset> startsOf(Group queue, Set<String> topics) {
        List<PartitionId> read = partitions.keySet().stream()
                .filter(id -> topics.contains(partitions.get(id).topic()))
                .toList();
        var statuses = await(Futures.byKey(read, id -> context.peers().queueStatus(queue.name(), id)));
        return read.stream()
                .map(id -> new Offset(
                        queue,
                        partitions.get(id),
                        statuses.get(id).status().getStartOffset(),
                        statuses.get(id).status().getExpired(),
                        statuses.get(id).hasOwnProgress()))
                .filter(start -> start.offset() >= 0)
                .toList();
    }
}
