package io.lograft.broker.remote.format;

import io.lograft.broker.queue.UnfinishedQueueRecords;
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
 * @param unfinished the records that are left. Only a queue has finished ones among them, and only a restore point stores
 *     which those are
 * @param metadata the text that a consumer has committed with it; for a queue, see {@link #deadLetterEpoch}
 */
public record BackedUpGroupOffset(
        String group, PartitionId partition, UnfinishedQueueRecords unfinished, String metadata) {
    /** Creates a position from which all records are unfinished. */
    public static BackedUpGroupOffset atOffset(String group, PartitionId partition, long offset, String metadata) {
        return new BackedUpGroupOffset(group, partition, UnfinishedQueueRecords.allFrom(offset), metadata);
    }

    public long offset() {
        return unfinished.startOffset();
    }

    public BackedUpGroupOffset with(UnfinishedQueueRecords others) {
        return new BackedUpGroupOffset(group, partition, others, metadata);
    }

    public void write(DataOutputStream out) throws IOException {
        RemoteFileEnvelope.writeText(out, group);
        RemoteFileEnvelope.writePartition(out, partition);
        out.writeLong(offset());
        RemoteFileEnvelope.writeText(out, metadata);
    }

    public static BackedUpGroupOffset read(DataInputStream in) throws IOException {
        return BackedUpGroupOffset.atOffset(
                RemoteFileEnvelope.readText(in),
                RemoteFileEnvelope.readPartition(in),
                in.readLong(),
                RemoteFileEnvelope.readText(in));
    }

    /** The groups by name, each with its offsets in the given order. */
    public static SortedMap<String, List<BackedUpGroupOffset>> byGroup(List<BackedUpGroupOffset> offsets) {
        return offsets.stream()
                .collect(Collectors.groupingBy(BackedUpGroupOffset::group, TreeMap::new, Collectors.toList()));
    }

    /** Creates a queue's entry. A {@link #deadLetterEpoch} is stored in place of the offset metadata. */
    public static BackedUpGroupOffset ofQueue(
            String queue, PartitionId partition, long offset, OptionalInt letterEpoch) {
        return BackedUpGroupOffset.atOffset(
                queue, partition, offset, letterEpoch.isPresent() ? "redriven:" + letterEpoch.getAsInt() : "");
    }

    /**
     * Returns the leader epoch if this entry is a queue's redrive position in a dead-letter partition, rather than a
     * start offset.
     */
    public OptionalInt deadLetterEpoch() {
        return metadata.matches("redriven:-?[0-9]{1,9}")
                ? OptionalInt.of(Integer.parseInt(metadata.substring(metadata.indexOf(':') + 1)))
                : OptionalInt.empty();
    }

    /**
     * Returns true if this is the offset at which a group or queue resumes, and false if it records how far a queue's
     * dead letters were redriven.
     */
    public boolean isStart() {
        return deadLetterEpoch().isEmpty();
    }

    /** Returns a copy that is capped at this end offset. */
    public BackedUpGroupOffset upTo(long endOffset) {
        return with(unfinished.upTo(endOffset));
    }
}
