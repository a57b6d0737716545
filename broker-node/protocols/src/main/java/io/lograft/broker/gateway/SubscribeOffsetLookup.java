package io.lograft.broker.gateway;

import io.lograft.client.Consumer;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.OffsetReset;
import io.lograft.proto.v1.SubscribeRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds the offsets for the seeks and the start time of a Subscribe stream. Its methods wait for the leaders. */
final class SubscribeOffsetLookup {
    private SubscribeOffsetLookup() {}

    static Map<TopicPartition, Long> ofTargets(
            Consumer consumer, Map<TopicPartition, SubscribeRequest.SeekTarget> targets) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Map<TopicPartition, Long> timesMs = new HashMap<>();
        Set<TopicPartition> earliest = new HashSet<>();
        Set<TopicPartition> latest = new HashSet<>();
        targets.forEach((partition, target) -> {
            if (target.hasOffset()) {
                offsets.put(partition, target.getOffset());
            } else if (target.hasTimestampMs()) {
                timesMs.put(partition, target.getTimestampMs());
            } else {
                (target.getEnd() == OffsetReset.OFFSET_RESET_EARLIEST ? earliest : latest).add(partition);
            }
        });
        offsets.putAll(consumer.beginningOffsets(earliest));
        offsets.putAll(consumer.endOffsets(latest));
        offsets.putAll(ofTimes(consumer, timesMs));
        return offsets;
    }

    /** Returns the offset of each partition's first record at or after its time, or its end if there is none. */
    static Map<TopicPartition, Long> ofTimes(Consumer consumer, Map<TopicPartition, Long> timesMs) {
        // The ends come first, so that a record which is written between the two lookups is not skipped.
        Map<TopicPartition, Long> offsets = new HashMap<>(consumer.endOffsets(timesMs.keySet()));
        consumer.offsetsForTimes(timesMs).forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }
}
