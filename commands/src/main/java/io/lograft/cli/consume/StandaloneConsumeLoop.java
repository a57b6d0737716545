package io.lograft.cli.consume;

import io.lograft.cli.CliContext;
import io.lograft.cli.StartupRetry;
import io.lograft.client.Admin;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The poll loop of {@code consume} without a consumer group. It prints the records of topics, or of one partition. */
final class StandaloneConsumeLoop {
    private static final Duration POLL = Duration.ofMillis(200);

    /**
     * The topics to read, where to start and when to stop.
     *
     * @param pattern matches further topics, which may be created later
     * @param partition null for all
     * @param isUntilEnd stop at the ends found at the start
     */
    record Task(
            List<String> topics,
            Optional<TopicPattern> pattern,
            Integer partition,
            ConsumeStartOffset start,
            long maxMessages,
            boolean isUntilEnd,
            Isolation isolation,
            String rack) {}

    private final Task task;
    private final DamagedRangePolicy atDamage;
    private final RecordPrinter printer;
    private final PrintStream err;
    private Optional<TopicPatternFollower> follower = Optional.empty();
    private long left;

    StandaloneConsumeLoop(Task task, RecordPrinter printer, PrintStream err) {
        this.err = err;
        this.task = task;
        this.atDamage = task.isUntilEnd() ? DamagedRangePolicy.FAIL : DamagedRangePolicy.WAIT;
        this.printer = printer;
        this.left = task.maxMessages();
    }

    /** Reads until the limit, the end, or until the output has no reader. */
    void run(Lograft cluster, StartupRetry startup) throws InterruptedException {
        ConsumerOptions options = ConsumerOptions.builder()
                .isolation(task.isolation())
                .rack(task.rack())
                .build();
        if (!task.isUntilEnd()) {
            try (Consumer consumer = cluster.consumer(options)) {
                startup.run(() -> assignAndSeek(consumer, cluster.admin()));
                follower = task.pattern()
                        .map(pattern -> new TopicPatternFollower(pattern, task.topics(), cluster.admin(), err));
                print(consumer, Map.of());
            }
            return;
        }
        Set<TopicPartition> later = new HashSet<>();
        try (Consumer consumer = cluster.consumer(options)) {
            List<TopicPartition> now = partitions(consumer);
            later.addAll(withoutLeader(cluster));
            later.retainAll(now);
            now.removeAll(later);
            readToEnd(consumer, cluster.admin(), now);
        }
        // All partitions with a leader have been printed. The others may have a leader by now; else that is the error.
        if (!later.isEmpty() && left > 0 && printer.hasReader()) {
            try (Consumer consumer = cluster.consumer(options)) {
                readToEnd(consumer, cluster.admin(), List.copyOf(later));
            }
        }
    }

    private void assignAndSeek(Consumer consumer, Admin admin) {
        if (task.partition() == null) {
            consumer.assignTopics(task.topics());
        } else {
            consumer.assign(partitions(consumer));
        }
        if (!task.topics().isEmpty()) {
            task.start().seek(consumer, admin, consumer.assignment());
        }
    }

    private List<TopicPartition> partitions(Consumer consumer) {
        List<TopicPartition> partitions = new ArrayList<>();
        if (task.partition() != null) {
            partitions.add(CliContext.partition(task.topics().get(0), task.partition()));
        } else {
            task.topics().forEach(topic -> partitions.addAll(consumer.partitionsOf(topic)));
        }
        return partitions;
    }

    private Set<TopicPartition> withoutLeader(Lograft cluster) {
        Set<TopicPartition> found = new HashSet<>();
        for (TopicDescription topic : ConcurrentCalls.map(task.topics(), cluster.admin()::describeTopic)) {
            for (TopicDescription.Partition partition : topic.partitions()) {
                if (partition.leader() < 0) {
                    found.add(new TopicPartition(topic.name(), partition.number()));
                }
            }
        }
        return found;
    }

    private void readToEnd(Consumer consumer, Admin admin, List<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return;
        }
        consumer.assign(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        task.start().seek(consumer, admin, partitions);
        print(consumer, ends);
    }

    private void print(Consumer consumer, Map<TopicPartition, Long> ends) {
        while (left > 0
                && printer.awaitsMoreFrom(consumer)
                && !Thread.currentThread().isInterrupted()
                && !(task.isUntilEnd() && isAtEnd(consumer, ends))
                && printer.hasReader()) {
            List<ConsumerRecord> records = poll(consumer).stream()
                    .filter(record -> !task.isUntilEnd() || record.offset() < ends.get(record.topicPartition()))
                    .limit(left)
                    .toList();
            left -= records.size();
            if (!printer.print(records)) {
                return;
            }
        }
    }

    private List<ConsumerRecord> poll(Consumer consumer) {
        follower.ifPresent(topics -> topics.tick(consumer));
        try {
            return atDamage.poll(consumer, POLL);
        } catch (LograftException failure) {
            boolean isDropped = failure.code() == ErrorCode.UNKNOWN_TOPIC
                    && follower.filter(topics -> topics.refresh(consumer)).isPresent();
            if (!isDropped) {
                throw failure;
            }
            return List.of();
        }
    }

    private static boolean isAtEnd(Consumer consumer, Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }
}
