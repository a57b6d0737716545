package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.broker.mirror.MirrorLocalOffsets.Group;
import io.lograft.broker.mirror.MirrorLocalOffsets.Offset;
import io.lograft.broker.mirror.SourceClusterClient.Edge;
import io.lograft.broker.mirror.runtime.MirrorTargetClusterClient.ListedGroups;
import io.lograft.metadata.command.Feature;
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
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads where the groups and queues of this cluster stand in some topics, and where those topics start and end. A future
 * fails with a {@link RequestFailedException} rather than leave anything out. Thread-safe.
 */
final class MirrorLocalOffsetReader {
    private static final int GROUPS_AT_ONCE = 20;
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

    CompletableFuture<MirrorLocalOffsets> read() {
        if (partitions.isEmpty()) {
            return CompletableFuture.completedFuture(MirrorLocalOffsets.NONE);
        }
        // The starts come first. A group that deletes its input meanwhile would else seem to have skipped it.
        return edges(Edge.LOG_START)
                .thenCompose(starts -> groups().thenCompose(groups -> inParts(
                                groups,
                                GROUPS_AT_ONCE,
                                part -> Futures.all(
                                        part.stream().map(this::offsetsOf).toList())))
                        .thenApply(found -> new MirrorLocalOffsets(
                                found.stream()
                                        .flatMap(List::stream)
                                        .flatMap(List::stream)
                                        .toList(),
                                starts)));
    }

    /** Returns the log starts or the high watermarks. */
    CompletableFuture<SortedMap<TopicPartition, Long>> edges(Edge edge) {
        SortedMap<Integer, List<PartitionId>> byLeader = new TreeMap<>();
        for (PartitionId id : partitions.keySet()) {
            PartitionImage partition = image.partition(id).orElseThrow();
            if (!partition.hasLeader()) {
                return CompletableFuture.failedFuture(new RequestFailedException(
                        ErrorCode.LEADER_NOT_AVAILABLE, partitions.get(id) + " has no leader here"));
            }
            byLeader.computeIfAbsent(partition.leader(), first -> new ArrayList<>())
                    .add(id);
        }
        return Futures.all(byLeader.keySet().stream()
                        .map(leader -> inParts(
                                byLeader.get(leader),
                                PARTITIONS_PER_CALL,
                                part -> context.peers().offsets(new BrokerId(leader), part, edge)))
                        .toList())
                .thenApply(answers -> {
                    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
                    answers.stream()
                            .flatMap(List::stream)
                            .forEach(answer -> answer.forEach((id, offset) -> offsets.put(partitions.get(id), offset)));
                    return offsets;
                });
    }

    /** A broker lists only the groups that it coordinates at that moment, so no coordinator may change meanwhile. */
    private CompletableFuture<List<Group>> groups() {
        List<PartitionImage> shards = shards(image);
        if (!shards.stream().allMatch(PartitionImage::hasLeader)) {
            return CompletableFuture.failedFuture(noCoordinator());
        }
        return Futures.all(shards.stream()
                        .map(PartitionImage::leader)
                        .distinct()
                        .map(leader -> context.peers().groups(new BrokerId(leader)))
                        .toList())
                .thenApply(listed -> {
                    // A broker of an older version does not say what it has listed.
                    boolean areAllListed = !image.supports(Feature.MIRROR_HOLDS)
                            || shards.stream().allMatch(shard -> isListed(shard, listed));
                    if (!areAllListed || !epochs(shards(context.image())).equals(epochs(shards))) {
                        throw noCoordinator();
                    }
                    return listed.stream().flatMap(one -> one.groups().stream()).toList();
                });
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

    private CompletableFuture<List<Offset>> offsetsOf(Group group) {
        if (group.isQueue()) {
            return context.peers().queueTopics(group.name()).thenCompose(topics -> startsOf(group, Set.copyOf(topics)));
        }
        return context.peers()
                .committed(group.name())
                .thenApply(committed -> committed.keySet().stream()
                        .filter(id ->
                                partitions.containsKey(id) && committed.get(id).offset() >= 0)
                        .sorted()
                        .map(id -> new Offset(
                                group, partitions.get(id), committed.get(id).offset(), 0))
                        .toList());
    }

    private CompletableFuture<List<Offset>> startsOf(Group queue, Set<String> topics) {
        return Futures.all(partitions.keySet().stream()
                        .filter(id -> topics.contains(partitions.get(id).topic()))
                        .map(id -> context.peers()
                                .queueStatus(queue.name(), id)
                                .thenApply(status ->
                                        new Offset(queue, partitions.get(id), status.startOffset(), status.expired())))
                        .toList())
                .thenApply(starts ->
                        starts.stream().filter(start -> start.offset() >= 0).toList());
    }

    /** Makes one call for each part of the items, one after the other. */
    private static <T, R> CompletableFuture<List<R>> inParts(
            List<T> items, int size, Function<List<T>, CompletableFuture<R>> call) {
        List<R> results = new ArrayList<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < items.size(); from += size) {
            List<T> part = items.subList(from, Math.min(items.size(), from + size));
            done = done.thenCompose(before -> call.apply(part)).thenAccept(results::add);
        }
        return done.thenApply(all -> results);
    }
}
