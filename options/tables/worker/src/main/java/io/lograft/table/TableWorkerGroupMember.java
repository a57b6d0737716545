package io.lograft.table;

import io.lograft.cli.table.IcebergExportParameters;
import io.lograft.cli.table.IcebergTableStatus;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.GroupProtocol;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.RebalanceListener;
import io.lograft.model.TopicPartition;
import io.lograft.table.commit.TableSourceOffset;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The consumer group membership through which the workers that write Iceberg tables divide topics among themselves. The
 * member reads no records. It commits each table's read position as the group's offset, only so that the group shows
 * the lag: workers never resume from these offsets. Owned by: the thread of the CLI command that runs the worker.
 */
final class TableWorkerGroupMember implements AutoCloseable {
    /** How long the topics of a killed worker stay unwritten. */
    static final Duration SESSION = Duration.ofSeconds(10);

    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Consumer member;
    private final Map<String, IcebergTableTaskReport> published = new HashMap<>();
    private Optional<LograftException> failure = Optional.empty();
    private long retryAtNs = System.nanoTime();

    TableWorkerGroupMember(Lograft cluster, IcebergExportParameters job, List<String> firstTopics) {
        member = cluster.consumer(
                job.group(),
                ConsumerOptions.builder()
                        .groupProtocol(GroupProtocol.CLASSIC)
                        .assignors(List.of(new IcebergWorkerTopicAssignor()))
                        .clientId(IcebergTableStatus.clientIdFor(job.topics()))
                        .sessionTimeout(SESSION)
                        .autoCommit(Duration.ZERO)
                        .prefetchBytes(1)
                        .build());
        // A job writes only the topics of its start, so it must not be given later ones.
        List<String> topics = job.isUntilEnd() ? firstTopics : job.topics();
        String pattern = job.topicPattern()
                .filter(any -> !job.isUntilEnd())
                .map(Pattern::pattern)
                .orElse("");
        member.subscribe(topics, pattern, new RebalanceListener() {
            @Override
            public void onAssigned(Set<TopicPartition> partitions) {
                member.pause(partitions);
                // Another worker may have published since.
                partitions.forEach(partition -> published.remove(partition.topic()));
            }
        });
    }

    /** Takes part in rebalances for this long, and returns the worker's topics. */
    Set<String> poll(Duration time) {
        member.poll(time);
        Set<String> topics =
                member.assignment().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        published.keySet().removeIf(topic -> !topics.contains(topic));
        return topics;
    }

    /** Commits the report to the group. Returns false if it is not stored yet, and the call must be repeated. */
    boolean publish(String topic, IcebergTableTaskReport report) {
        if (!report.equals(published.get(topic)) && System.nanoTime() - retryAtNs >= 0) {
            try {
                member.commit(offsetsOf(topic, report));
                published.put(topic, report);
                failure = Optional.empty();
            } catch (LograftException failed) {
                failure = Optional.of(failed);
                retryAtNs = System.nanoTime() + RETRY.toNanos();
            }
        }
        return report.equals(published.get(topic));
    }

    /** Why the last report could not be published. */
    Optional<LograftException> failure() {
        return failure;
    }

    /** While the table cannot be read, the group keeps its offsets, and the lag grows. */
    private Map<TopicPartition, OffsetAndMetadata> offsetsOf(String topic, IcebergTableTaskReport report) {
        List<TopicPartition> partitions = member.partitionsOf(topic);
        Map<TopicPartition, OffsetAndMetadata> former =
                report.marks().isEmpty() ? member.committed(Set.copyOf(partitions)) : Map.of();
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (TopicPartition partition : partitions) {
            OffsetAndMetadata stored = former.getOrDefault(partition, OffsetAndMetadata.of(0));
            TableSourceOffset mark =
                    report.marks().getOrDefault(partition.partition(), TableSourceOffset.at(stored.offset()));
            String note = partition.partition() == 0
                    ? report.noteAfter(stored.metadata()).encoded()
                    : "";
            offsets.put(partition, new OffsetAndMetadata(mark.offset(), mark.epoch(), note));
        }
        return offsets;
    }

    @Override
    public void close() {
        member.close();
    }
}
