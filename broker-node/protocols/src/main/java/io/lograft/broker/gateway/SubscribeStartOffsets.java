package io.lograft.broker.gateway;

import static io.lograft.broker.gateway.SubscribeStreamReader.UNKNOWN_OFFSET;

import io.lograft.client.Consumer;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.SubscribeRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds where the newly assigned partitions of a Subscribe stream begin. Owned by: the stream's thread. */
final class SubscribeStartOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(SubscribeStartOffsets.class);

    private final Consumer consumer;
    private final SubscribeRequest.Start start;

    SubscribeStartOffsets(Consumer consumer, SubscribeRequest.Start start) {
        this.consumer = consumer;
        this.start = start;
    }

    /** Returns the start offsets of partitions that the group has assigned. */
    Map<TopicPartition, Long> inGroup(Set<TopicPartition> partitions) {
        return resolved(committed(partitions));
    }

    private Map<TopicPartition, Long> committed(Set<TopicPartition> partitions) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        partitions.forEach(partition -> offsets.put(partition, UNKNOWN_OFFSET));
        try {
            consumer.committed(partitions).forEach((partition, point) -> offsets.put(partition, point.offset()));
        } catch (LograftException e) {
            if (start.hasStartTimeMs()) {
                throw e; // The start time must not replace a committed offset.
            }
            // The consumer still reads them from its known positions, so the client must be notified of them.
            LOG.debug("the start positions of {} are not reported: {}", partitions, e.getMessage());
        }
        return offsets;
    }

    /** Fills in the unknown start offsets as far as the client has asked for it. */
    Map<TopicPartition, Long> resolved(Map<TopicPartition, Long> offsets) {
        if (start.hasStartTimeMs()) {
            Map<TopicPartition, Long> timesMs = new HashMap<>(offsets);
            timesMs.values().removeIf(offset -> offset != UNKNOWN_OFFSET);
            timesMs.replaceAll((partition, unknown) -> start.getStartTimeMs());
            Map<TopicPartition, Long> found = SubscribeOffsetLookup.ofTimes(consumer, timesMs);
            found.forEach(consumer::seek);
            offsets.putAll(found);
            commitStarts(found);
        } else if (start.getResolvePositions()) {
            try {
                offsets.replaceAll(
                        (partition, offset) -> offset == UNKNOWN_OFFSET ? consumer.position(partition) : offset);
            } catch (LograftException e) {
                // The partitions are read anyway, so the client must be notified of them.
                LOG.debug("the start positions of {} are not all known: {}", offsets.keySet(), e.getMessage());
            }
        }
        return offsets;
    }

    /** Otherwise the next run would look its own start time up, and skip the records in between. */
    private void commitStarts(Map<TopicPartition, Long> offsets) {
        if (start.getGroup().isEmpty() || offsets.isEmpty()) {
            return;
        }
        try {
            consumer.commit(SimpleApiRecordConverter.toSdk(offsets));
        } catch (LograftException e) {
            // A member that has lost the partitions meanwhile subscribes again.
            boolean isFenced = e.code() == ErrorCode.UNKNOWN_MEMBER || e.code() == ErrorCode.ILLEGAL_GENERATION;
            throw isFenced ? new LograftException(ErrorCode.UNAVAILABLE, e.getMessage(), e) : e;
        }
    }
}
