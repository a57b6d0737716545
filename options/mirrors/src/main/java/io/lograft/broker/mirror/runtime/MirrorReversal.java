package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.group.CommittedOffset;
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

/**
 * Makes the {@link MirrorReversalPlan} for the way back, and moves the offsets that it names. It throws
 * {@link RequestFailedException}. For the task of a loop that polls the source.
 */
record MirrorReversal(MirrorContext context, Mirror mirror, MirrorTopicSync topics) {

    /** Reads the source's side of the plan. */
    MirrorReversalPlan.Source readSource(SourceClusterClient source, SourceClusterMetadata view) {
        var starts = new MirrorSourceTopicAdmin(mirror, source, reversed().keySet()).offsets(view, Edge.LOG_START);
        return new MirrorReversalPlan.Source(MirrorOffsetSync.groups(mirror, source, view), starts, topics.gaps());
    }

    /** {@code sharedTopics} had no records of their own, if they have been deleted here. */
    MirrorReversalPlan plan(MirrorReversalPlan.Source source, Set<String> sharedTopics) {
        SortedMap<String, MirrorTopicPlan.Reverse> reversed = reversed();
        MirrorLocalOffsetReader reader = new MirrorLocalOffsetReader(context, reversed.keySet());
        SortedMap<TopicPartition, Long> ends = reader.edges(Edge.HIGH_WATERMARK);
        MirrorLocalOffsets offsets = reader.read();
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

    void moveOffsets(MirrorReversalPlan plan) {
        if (!plan.runningGroups().isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.GROUP_NOT_EMPTY,
                    MirrorLocalOffsets.noteOn(
                                    plan.runningGroups(),
                                    "stop these groups here first, because their offsets must be replaced")
                            .orElseThrow());
        }
        SortedMap<String, MirrorTopicPlan.Reverse> reversed = reversed();
        for (Map.Entry<Group, SortedMap<TopicPartition, Long>> move :
                plan.moves().entrySet()) {
            Map<PartitionId, Long> offsets = new LinkedHashMap<>();
            move.getValue()
                    .forEach((partition, offset) -> offsets.put(
                            new PartitionId(reversed.get(partition.topic()).topic(), partition.partition()), offset));
            move(move.getKey(), offsets);
        }
        for (String queue : plan.replacedQueues()) {
            await(context.peers().removeRedrivePositions(queue));
        }
    }

    private void move(Group group, Map<PartitionId, Long> offsets) {
        if (group.isQueue()) {
            Map<PartitionId, UnfinishedQueueRecords> starts = new LinkedHashMap<>();
            offsets.forEach((partition, offset) -> starts.put(partition, UnfinishedQueueRecords.allFrom(offset)));
            // Only the first reset goes through the coordinator, which refuses it while the queue has workers.
            await(context.peers().resetQueue(group.name(), starts));
            await(Futures.byKey(starts.keySet(), id -> context.peers().dropRedrives(group.name(), id, starts.get(id))));
            return;
        }
        Map<PartitionId, Position> positions = new LinkedHashMap<>();
        offsets.forEach((partition, offset) -> positions.put(partition, Position.atOffset(offset, "")));
        await(context.peers().commit(group.name(), positions, CommittedOffset.MIRRORED));
    }
}
