package io.lograft.cli.mirror;

import io.lograft.broker.report.Json;
import io.lograft.cli.CliFailure;
import io.lograft.cli.RecordFormat;
import io.lograft.client.Admin;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.MirrorPlan;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Prepares the topics of a former source for a mirror in the other direction. A topic that has only records that both
 * clusters share stays. A topic with more cannot be cut, because a log never takes back a committed offset. So its extra
 * records are saved to a file, and it is deleted, for the mirror to copy it again.
 */
final class WayBack {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Lograft cluster;
    private final Admin admin;
    private final List<MirrorPlan.Topic> topics;
    private final Path file;

    /** The offsets of a partition that the other cluster never got. */
    private record Rest(long fromOffset, long endOffset) {}

    WayBack(Lograft cluster, MirrorPlan plan, Path file) {
        this.cluster = cluster;
        this.admin = cluster.admin();
        this.topics = plan.topics().stream()
                .filter(topic -> topic.action().equals("reverse"))
                .toList();
        this.file = file;
    }

    /** Says what {@link #prepare} would do. */
    List<String> preview() {
        SortedMap<TopicPartition, Rest> rests = rests();
        return rests.isEmpty()
                ? List.of()
                : List.of("would save the records of "
                        + Amount.of(
                                rests.values().stream()
                                        .mapToLong(rest -> rest.endOffset() - rest.fromOffset())
                                        .sum(),
                                "offset")
                        + " to " + file + ", delete " + Amount.some(names(rests)) + " here, and copy them again");
    }

    /** Returns what it did, for the operator. */
    List<String> prepare() throws IOException {
        topics.forEach(topic -> admin.alterTopic(topic.name(), Map.of("read.only", "true"), List.of()));
        SortedMap<TopicPartition, Rest> rests = rests();
        if (rests.isEmpty()) {
            return List.of();
        }
        long count = save(rests);
        // A leader learns a moment later that its topic is read-only, and the markers of transactions still arrive.
        if (!rests().equals(rests)) {
            Files.delete(file);
            throw new CliFailure(
                    "STILL_WRITTEN",
                    "records or transaction markers arrived while the topics were saved; run the command again");
        }
        names(rests).forEach(admin::deleteTopic);
        return List.of("saved " + Amount.of(count, "record") + " that the source lacks to " + file + ". "
                + Amount.some(names(rests)) + " had more than the source, and will be copied again in full");
    }

    private SortedMap<TopicPartition, Rest> rests() {
        Map<TopicPartition, Long> kept = new HashMap<>();
        for (MirrorPlan.Topic topic : topics) {
            int count = admin.describeTopic(topic.name()).partitions().size();
            if (count > topic.partitionCount()) {
                throw new LograftException(
                        ErrorCode.UNSAFE_CHANGE,
                        "topic " + topic.name() + " has " + count + " partitions here, and " + topic.partitionCount()
                                + " at the source; add partitions there first");
            }
            for (int number = 0; number < count; number++) {
                kept.put(
                        new TopicPartition(topic.name(), number),
                        number < topic.keptOffsets().size()
                                ? topic.keptOffsets().get(number)
                                : 0);
            }
        }
        SortedMap<TopicPartition, Rest> rests = new TreeMap<>();
        if (!kept.isEmpty()) {
            admin.endOffsets(kept.keySet(), Isolation.UNCOMMITTED).forEach((partition, end) -> {
                if (end > kept.get(partition)) {
                    rests.put(partition, new Rest(kept.get(partition), end));
                }
            });
        }
        return rests;
    }

    private static List<String> names(SortedMap<TopicPartition, Rest> rests) {
        return rests.keySet().stream().map(TopicPartition::topic).distinct().toList();
    }

    /** Writes the committed records in the form of {@code consume --output json}, and waits until they are on disk. */
    private long save(SortedMap<TopicPartition, Rest> rests) throws IOException {
        Map<TopicPartition, Long> starts = admin.beginningOffsets(rests.keySet());
        admin.endOffsets(rests.keySet(), Isolation.COMMITTED).forEach((partition, stable) -> {
            if (stable < rests.get(partition).endOffset()) {
                throw new LograftException(
                        ErrorCode.UNSAFE_CHANGE,
                        "a transaction is open in " + partition
                                + "; abort it, or wait for its timeout (lograft transaction list --open)");
            }
        });
        long count = 0;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                Writer out = Channels.newWriter(channel, StandardCharsets.UTF_8);
                Consumer consumer = cluster.consumer()) {
            for (Map.Entry<TopicPartition, Rest> rest : rests.entrySet()) {
                consumer.assign(rest.getKey());
                consumer.seek(rest.getKey(), Math.max(rest.getValue().fromOffset(), starts.get(rest.getKey())));
                count += copy(consumer, rest.getKey(), rest.getValue().endOffset(), out);
            }
            out.flush();
            channel.force(true);
        }
        return count;
    }

    private static long copy(Consumer consumer, TopicPartition partition, long endOffset, Writer out)
            throws IOException {
        long count = 0;
        long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
        for (long position = consumer.position(partition);
                position < endOffset;
                position = consumer.position(partition)) {
            for (ConsumerRecord record : consumer.poll(POLL)) {
                out.write(Json.write(RecordFormat.json(record)) + "\n");
                count++;
            }
            if (consumer.position(partition) > position) {
                deadlineNs = System.nanoTime() + PATIENCE.toNanos();
            } else if (System.nanoTime() > deadlineNs) {
                throw new LograftException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "offset " + position + " of " + partition + " could not be read in time");
            }
        }
        return count;
    }
}
