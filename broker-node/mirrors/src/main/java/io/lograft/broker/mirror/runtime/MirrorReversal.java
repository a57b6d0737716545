package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.broker.mirror.MirrorLocalOffsets.Group;
import io.lograft.broker.mirror.MirrorReversalPlan;
import io.lograft.broker.mirror.MirrorTopicPlan;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.Edge;
import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Makes the {@link MirrorReversalPlan} for the way back, and moves the offsets that it names. Its futures fail with a
 * {@link RequestFailedException}. Use it on the thread that polls the source.
 */
record MirrorReversal(MirrorContext context, Mirror mirror, MirrorTopicSync topics) {

    /** Reads the source's side of the plan. */
    CompletableFuture<MirrorReversalPlan.Source> readSource(SourceClusterClient source, SourceClusterMetadata view) {
        return new MirrorSourceTopicAdmin(mirror, source, reversed().keySet())
                .offsets(view, Edge.LOG_START)
                .thenCompose(starts -> MirrorOffsetSync.groups(mirror, source, view)
                        .thenApply(groups -> new MirrorReversalPlan.Source(groups, starts, topics.gaps())));
    }

    /** {@code sharedTopics} had no records of their own, if they have been deleted here. */
    CompletableFuture<MirrorReversalPlan> plan(MirrorReversalPlan.Source source, Set<String> sharedTopics) {
        SortedMap<String, MirrorTopicPlan.Reverse> reversed = reversed();
        MirrorLocalOffsetReader reader = new MirrorLocalOffsetReader(context, reversed.keySet());
        return reader.edges(Edge.HIGH_WATERMARK).thenCombine(reader.read(), (ends, offsets) -> {
            Set<String> deleted = new TreeSet<>(topics.deletedOrigins());
            boolean givesUpRecords = !sharedTopics.containsAll(deleted);
            for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
                MirrorTopicPlan.Reverse topic = reversed.get(end.getKey().topic());
                boolean hasOwnRecords = topic.hasOwnRecords(end.getKey().partition(), end.getValue());
                givesUpRecords |= hasOwnRecords;
                if (hasOwnRecords || topic.mayMissTombstones()) {
                    deleted.add(end.getKey().topic());
                }
            }
            return MirrorReversalPlan.of(new MirrorReversalPlan.Here(offsets, deleted, givesUpRecords), source);
        });
    }

    private SortedMap<String, MirrorTopicPlan.Reverse> reversed() {
        SortedMap<String, MirrorTopicPlan.Reverse> reversed = new TreeMap<>();
        topics.plans().forEach((name, plan) -> {
            if (plan instanceof MirrorTopicPlan.Reverse reverse) {
                reversed.put(name, reverse);
            }
        });
        return reversed;
    }

    CompletableFuture<Void> moveOffsets(MirrorReversalPlan plan) {
        if (!plan.runningGroups().isEmpty()) {
            return CompletableFuture.failedFuture(new RequestFailedException(
                    ErrorCode.GROUP_NOT_EMPTY,
                    MirrorLocalOffsets.noteOn(
                                    plan.runningGroups(),
                                    "stop these groups here first, because their offsets must be replaced")
                            .orElseThrow()));
        }
        SortedMap<String, MirrorTopicPlan.Reverse> reversed = reversed();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (Map.Entry<Group, SortedMap<TopicPartition, Long>> move :
                plan.moves().entrySet()) {
            Map<PartitionId, Long> offsets = new LinkedHashMap<>();
            move.getValue()
                    .forEach((partition, offset) -> offsets.put(
                            new PartitionId(reversed.get(partition.topic()).topic(), partition.partition()), offset));
            done = done.thenCompose(before -> move(move.getKey(), offsets));
        }
        for (String queue : plan.replacedQueues()) {
            done = done.thenCompose(before -> context.peers().removeRedrivePositions(queue));
        }
        return done;
    }

    private CompletableFuture<Void> move(Group group, Map<PartitionId, Long> offsets) {
        if (group.isQueue()) {
            Map<PartitionId, UnfinishedQueueRecords> starts = new LinkedHashMap<>();
            offsets.forEach((partition, offset) -> starts.put(partition, UnfinishedQueueRecords.allFrom(offset)));
            // Only the first reset goes through the coordinator, which refuses it while the queue has workers.
            return context.peers()
                    .resetQueue(group.name(), starts)
                    .thenCompose(reset -> Futures.all(starts.keySet().stream()
                            .map(id -> context.peers().dropRedrives(group.name(), id, starts.get(id)))
                            .toList()))
                    .thenApply(all -> null);
        }
        Map<PartitionId, Position> positions = new LinkedHashMap<>();
        offsets.forEach((partition, offset) -> positions.put(partition, new Position(offset, "")));
        return context.peers().commit(group.name(), positions, context.commitEpoch());
    }
}
