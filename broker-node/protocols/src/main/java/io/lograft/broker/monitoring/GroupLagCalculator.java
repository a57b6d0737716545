package io.lograft.broker.monitoring;

import io.lograft.broker.group.GroupOffsetsSummary;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MetricFamily;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the lag of consumer groups in each topic, for metrics. If several groups have committed the same offset, the
 * partition's leader is queried for it only once.
 */
public final class GroupLagCalculator {
    /** An offset in a partition. */
    public record OffsetInPartition(PartitionId partition, long offset) {}

    /** The next record to read. It lies after the committed offset if records were deleted. */
    public record Unread(long offset, long ageMs) {}

    /** The last stable offset and the high watermark of a partition, which differ while a transaction is open. */
    public record Ends(long stable, long highWatermark) {}

    /** Queries partition leaders. May block, and omits late responses. */
    public interface Leaders {
        Map<PartitionId, Ends> ends(Set<PartitionId> partitions);

        Map<OffsetInPartition, Unread> unread(Set<OffsetInPartition> positions);
    }

    /** The lag of a group in a topic: the sum of the records, and the age of the oldest. */
    public record TopicLag(String group, String topic, int memberCount, long records, long ageMs, long heldRecords) {}

    private record Lag(long records, long ageMs, long heldRecords) {
        Lag plus(Lag other) {
            return new Lag(records + other.records, Math.max(ageMs, other.ageMs), heldRecords + other.heldRecords);
        }
    }

    private GroupLagCalculator() {}

    /** Returns the lag metrics in the Prometheus text format. */
    public static String metrics(List<GroupOffsetsSummary> groups, ClusterImage image, Leaders leaders) {
        MetricFamily members = new MetricFamily(Metric.GROUP_MEMBERS);
        MetricFamily records = new MetricFamily(Metric.GROUP_LAG_RECORDS);
        MetricFamily total = new MetricFamily(Metric.GROUP_TOTAL_LAG_RECORDS);
        MetricFamily time = new MetricFamily(Metric.GROUP_LAG_TIME);
        groups.forEach(group -> members.add(group.memberCount(), group.groupId()));
        for (TopicLag lag : of(groups, image, leaders)) {
            records.add(lag.records(), lag.group(), lag.topic());
            total.add(lag.records() + lag.heldRecords(), lag.group(), lag.topic());
            time.add(lag.ageMs() / 1_000.0, lag.group(), lag.topic());
        }
        return members.text() + records.text() + total.text() + time.text();
    }

    /** Computes the lag of each group in each topic, omitting partitions whose leader does not respond. */
    public static List<TopicLag> of(List<GroupOffsetsSummary> groups, ClusterImage image, Leaders leaders) {
        Set<OffsetInPartition> positions =
                groups.stream().flatMap(GroupLagCalculator::positions).collect(Collectors.toCollection(HashSet::new));
        Map<PartitionId, Ends> ends = leaders.ends(
                positions.stream().map(OffsetInPartition::partition).collect(Collectors.toSet()));
        positions.removeIf(position -> position.offset()
                >= ends.getOrDefault(position.partition(), new Ends(0, 0)).stable());
        Map<OffsetInPartition, Unread> unread = leaders.unread(positions);

        List<TopicLag> found = new ArrayList<>();
        for (GroupOffsetsSummary group : groups) {
            Map<TopicId, Lag> lags = new HashMap<>();
            positions(group)
                    .filter(position -> positions.contains(position)
                            ? unread.containsKey(position)
                            : ends.containsKey(position.partition()))
                    .forEach(position -> {
                        Unread next = unread.getOrDefault(position, new Unread(position.offset(), 0));
                        Ends end = ends.get(position.partition());
                        long held = Math.max(0, end.highWatermark() - Math.max(end.stable(), next.offset()));
                        lags.merge(
                                position.partition().topic(),
                                new Lag(
                                        image.gapsOf(position.partition()).countBetween(next.offset(), end.stable()),
                                        next.ageMs(),
                                        held),
                                Lag::plus);
                    });
            lags.forEach((id, lag) -> image.topic(id)
                    .ifPresent(topic -> found.add(new TopicLag(
                            group.groupId(),
                            topic.name(),
                            group.memberCount(),
                            lag.records(),
                            lag.ageMs(),
                            lag.heldRecords()))));
        }
        return found;
    }

    private static Stream<OffsetInPartition> positions(GroupOffsetsSummary group) {
        return group.offsets().entrySet().stream()
                .map(committed -> new OffsetInPartition(
                        committed.getKey(), committed.getValue().offset()));
    }
}
