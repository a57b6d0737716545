package io.lograft.broker.remote.format;

import io.lograft.model.PartitionId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The offset of a consumer group or queue in one partition, as stored in a backup.
 *
 * @param metadata the text that a consumer has committed with it; for a queue, see {@link #letterEpoch}
 */
public record SavedOffset(String group, PartitionId partition, long offset, String metadata) {
    public void write(DataOutputStream out) throws IOException {
        Envelope.writeText(out, group);
        Envelope.writePartition(out, partition);
        out.writeLong(offset);
        Envelope.writeText(out, metadata);
    }

    public static SavedOffset read(DataInputStream in) throws IOException {
        return new SavedOffset(Envelope.readText(in), Envelope.readPartition(in), in.readLong(), Envelope.readText(in));
    }

    /** The groups by name, each with its offsets in the given order. */
    public static SortedMap<String, List<SavedOffset>> byGroup(List<SavedOffset> offsets) {
        return offsets.stream().collect(Collectors.groupingBy(SavedOffset::group, TreeMap::new, Collectors.toList()));
    }

    /** Creates a queue's entry. A {@link #letterEpoch} is stored in place of the offset metadata. */
    public static SavedOffset ofQueue(String queue, PartitionId partition, long offset, OptionalInt letterEpoch) {
        return new SavedOffset(
                queue, partition, offset, letterEpoch.isPresent() ? "redriven:" + letterEpoch.getAsInt() : "");
    }

    /**
     * Returns the leader epoch if this entry is a queue's redrive position in a dead-letter partition, rather than a
     * start offset.
     */
    public OptionalInt letterEpoch() {
        return metadata.matches("redriven:-?[0-9]{1,9}")
                ? OptionalInt.of(Integer.parseInt(metadata.substring(metadata.indexOf(':') + 1)))
                : OptionalInt.empty();
    }

    /** False for the position of a queue's redrives. */
    public boolean isStart() {
        return letterEpoch().isEmpty();
    }

    /** Returns a copy that is capped at this end offset. */
    public SavedOffset upTo(long endOffset) {
        return new SavedOffset(group, partition, Math.min(offset, endOffset), metadata);
    }
}
