package io.lograft.cli.reassign;

import io.lograft.broker.report.PartitionMoveProgress;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** Queries the cluster for the partition reassignments in progress, and how far they are. */
final class ReassignmentLister {
    private ReassignmentLister() {}

    /** All partitions of all topics, without the state of logs. */
    static List<TopicDescription> topics(Admin admin) {
        return admin.describeTopics(List.of());
    }

    /** The running moves of these partitions. */
    static List<PartitionMoveProgress> inProgress(Admin admin, Predicate<TopicPartition> isSelected) {
        List<TopicDescription> all = topics(admin);
        List<String> names = all.stream()
                .filter(topic -> !moves(List.of(topic), isSelected).isEmpty())
                .map(TopicDescription::name)
                .toList();
        return names.isEmpty() ? List.of() : moves(withReplicas(admin, names, all), isSelected);
    }

    private static Collection<TopicDescription> withReplicas(
            Admin admin, List<String> names, List<TopicDescription> all) {
        try {
            return admin.describeReplicas(names);
        } catch (LograftException e) {
            if (e.code() != ErrorCode.UNKNOWN_TOPIC) {
                throw e;
            }
            return all; // One was deleted just now; how far the others are is told the next time.
        }
    }

    private static List<PartitionMoveProgress> moves(
            Collection<TopicDescription> topics, Predicate<TopicPartition> isSelected) {
        List<PartitionMoveProgress> moves = new ArrayList<>();
        for (TopicDescription topic : topics) {
            topic.partitions().stream()
                    .filter(partition -> partition.reassignment().isPresent())
                    .filter(partition -> isSelected.test(new TopicPartition(topic.name(), partition.number())))
                    .forEach(partition -> moves.add(PartitionMoveProgress.of(topic.name(), partition)));
        }
        return moves;
    }
}
