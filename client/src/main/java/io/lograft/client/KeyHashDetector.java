package io.lograft.client;

import io.lograft.model.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the {@link KeyHash} that has placed a topic's records, from the newest records of some partitions. For one thread. */
final class KeyHashDetector {
    private static final int PARTITIONS_MAX = 32;
    private static final int RECORDS_OF_PARTITION = 100;
    private static final Duration POLL_TIME = Duration.ofMillis(200);
    private static final Duration READ_TIME_MAX = Duration.ofSeconds(30);

    /** A few keys may be elsewhere, because a producer with outdated metadata has placed them. */
    private static final double MATCHING_PART_MIN = 0.8;

    private record Placement(ByteBuffer key, int partition) {}

    private KeyHashDetector() {}

    /**
     * Returns the hash, or empty if none fits or the records cannot be read. If the topic has no keys, it has no order to keep,
     * and gets the SDK's hash. The reader's assignment is replaced.
     */
    static Optional<KeyHash> detect(Consumer reader, List<TopicPartition> partitions) {
        return sample(reader, partitions)
                .flatMap(placements -> Stream.of(KeyHash.values())
                        .max(Comparator.comparingLong(hash -> matchCount(hash, placements, partitions.size())))
                        .filter(hash -> matchCount(hash, placements, partitions.size())
                                >= MATCHING_PART_MIN * placements.size()));
    }

    private static long matchCount(KeyHash hash, Set<Placement> placements, int partitionCount) {
        return placements.stream()
                .filter(placed -> hash.partitionOf(placed.key().array(), partitionCount) == placed.partition())
                .count();
    }

    private static Optional<Set<Placement>> sample(Consumer reader, List<TopicPartition> partitions) {
        Map<TopicPartition, Long> starts = reader.beginningOffsets(partitions);
        Map<TopicPartition, Long> ends = reader.endOffsets(partitions);
        List<TopicPartition> unread = partitions.stream()
                .filter(partition -> starts.get(partition) < ends.get(partition))
                .limit(PARTITIONS_MAX)
                .collect(Collectors.toCollection(ArrayList::new));
        reader.assign(unread);
        unread.forEach(partition ->
                reader.seek(partition, Math.max(starts.get(partition), ends.get(partition) - RECORDS_OF_PARTITION)));
        Set<Placement> placements = new HashSet<>();
        long deadlineNs = System.nanoTime() + READ_TIME_MAX.toNanos();
        while (!unread.isEmpty() && System.nanoTime() - deadlineNs < 0) {
            for (ConsumerRecord record : reader.poll(POLL_TIME)) {
                if (record.hasKey()) {
                    placements.add(new Placement(ByteBuffer.wrap(record.key()), record.partition()));
                }
            }
            List<TopicPartition> done = unread.stream()
                    .filter(partition -> reader.position(partition) >= ends.get(partition))
                    .toList();
            reader.pause(done);
            unread.removeAll(done);
        }
        return unread.isEmpty() || !placements.isEmpty() ? Optional.of(placements) : Optional.empty();
    }
}
