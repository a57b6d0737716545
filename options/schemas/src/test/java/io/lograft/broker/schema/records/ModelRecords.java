package io.lograft.broker.schema.records;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Topics of one partition in memory, whose records are only the ids in their values. */
public final class ModelRecords implements TopicSchemaIdScanner {
    final Map<String, List<Integer>> ids = new TreeMap<>();
    final Map<String, Integer> starts = new HashMap<>();
    final Set<String> leaderless = new HashSet<>();
    final Set<String> restorable = new HashSet<>();
    boolean isCompacted;
    int history;

    /** How many records one read passes before its time is up. */
    int recordsPerRead = Integer.MAX_VALUE;

    int readCount;

    @Override
    public List<PartitionRange> extents(Predicate<String> topics) {
        return ids.keySet().stream()
                .filter(topics)
                .map(topic -> new PartitionRange(
                        new TopicPartition(topic, 0),
                        history,
                        starts.getOrDefault(topic, 0),
                        leaderless.contains(topic)
                                ? PartitionRange.UNKNOWN
                                : ids.get(topic).size(),
                        isCompacted))
                .toList();
    }

    @Override
    public Set<String> restorableTopics() {
        return restorable;
    }

    @Override
    public void read(List<PartitionRange> extents, Sink sink, BooleanSupplier goesOn) {
        for (PartitionRange range : extents) {
            long end = Math.min(range.endOffset(), range.startOffset() + recordsPerRead);
            for (int offset = (int) range.startOffset(); offset < end; offset++) {
                int id = ids.get(range.partition().topic()).get(offset);
                sink.record(
                        range.partition(),
                        offset,
                        KeyOrValue.VALUE,
                        new SchemaEnvelope(id, null, null, ByteBuffer.allocate(0)));
                readCount++;
            }
            sink.reached(range.partition(), end);
        }
    }
}
