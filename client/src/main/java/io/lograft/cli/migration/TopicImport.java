package io.lograft.cli.migration;

import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicDescription;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One topic on its way from a Kafka. While it is imported nothing of it is deleted or compacted, whatever its settings
 * say; these come once all its records are there. So an import that was interrupted finds all that it wrote.
 */
final class TopicImport {
    /** The settings of a topic that is being imported. */
    private static final Map<String, String> MEANWHILE =
            Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");

    private final Admin admin;
    private final SourceTopic source;
    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private final List<String> refusedSettings = new ArrayList<>();
    private boolean exists;
    private int partitionsDone;

    TopicImport(Admin admin, SourceTopic source) {
        this.admin = admin;
        this.source = source;
    }

    SourceTopic source() {
        return source;
    }

    private TopicPartition partition(int number) {
        return new TopicPartition(source.name(), number);
    }

    /**
     * Finds out how far the topic is, and changes nothing.
     *
     * @param present null where the cluster has no such topic
     */
    void compare(TopicDescription present, TailCheck tails) throws IOException {
        exists = present != null;
        source.partitions().keySet().forEach(number -> ends.put(partition(number), 0L));
        if (!exists) {
            return;
        }
        if (present.partitions().size() != source.partitionCount()) {
            throw refusal("has " + Amount.of(present.partitions().size(), "partition") + " here and "
                    + source.partitionCount() + " in Kafka");
        }
        ends.putAll(admin.endOffsets(ends.keySet()));
        Map<TopicPartition, Long> starts = admin.beginningOffsets(ends.keySet());
        for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
            PartitionSource partition = source.partitions().get(end.getKey().partition());
            if (end.getValue() > 0
                    && !tails.isSame(end.getKey(), partition, starts.get(end.getKey()), end.getValue())) {
                throw refusal("has other records: partition " + end.getKey().partition() + " ends at offset "
                        + end.getValue() + ", and what is there is not from this Kafka");
            }
        }
    }

    private LograftException refusal(String why) {
        return new LograftException(
                ErrorCode.TOPIC_ALREADY_EXISTS,
                "topic " + source.name() + " " + why + "; nothing was written. Delete it here (lograft topic delete "
                        + source.name() + "), or leave it out (--exclude " + source.name() + ")");
    }

    /** Makes the topic, if there is none. */
    void create(int replicationFactor) {
        if (!exists) {
            admin.createTopic(new NewTopic(source.name(), source.partitionCount(), replicationFactor, MEANWHILE));
        }
    }

    /** Where a partition goes on. */
    long end(int number) {
        return ends.get(partition(number));
    }

    /** Counts a partition that is there as a whole; true with the last one. */
    boolean isLastDone() {
        return ++partitionsDone == source.partitions().size();
    }

    /**
     * Gives the topic its settings, unless they were changed already.
     *
     * @param own settings that count more than Kafka's
     */
    void finish(Map<String, String> own) {
        Map<String, String> present =
                admin.describeTopics(List.of(source.name())).get(0).configs();
        if (!present.entrySet().containsAll(MEANWHILE.entrySet())) {
            return;
        }
        Map<String, String> wanted = new TreeMap<>(source.settings());
        wanted.putAll(own);
        Map<String, String> last = new TreeMap<>(wanted);
        last.keySet().retainAll(MEANWHILE.keySet());
        wanted.keySet().removeAll(MEANWHILE.keySet());
        set(wanted);
        // From now on records may be deleted, so this comes last and at once.
        admin.alterTopic(
                source.name(),
                last,
                MEANWHILE.keySet().stream()
                        .filter(key -> !last.containsKey(key))
                        .toList());
    }

    /** Each by itself where all at once are refused, as some of Kafka's settings do not exist here. */
    private void set(Map<String, String> settings) {
        if (settings.isEmpty() || isTaken(settings)) {
            return;
        }
        settings.forEach((key, value) -> {
            if (!isTaken(Map.of(key, value))) {
                refusedSettings.add(key + "=" + value);
            }
        });
    }

    private boolean isTaken(Map<String, String> settings) {
        try {
            admin.alterTopic(source.name(), settings, List.of());
            return true;
        } catch (LograftException e) {
            if (e.code() == ErrorCode.INVALID_CONFIG) {
                return false;
            }
            throw e;
        }
    }

    /** Kafka's settings that do not exist here, as {@code key=value}. */
    List<String> refusedSettings() {
        return refusedSettings;
    }
}
