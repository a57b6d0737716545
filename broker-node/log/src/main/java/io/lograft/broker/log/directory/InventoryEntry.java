package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Optional;

/**
 * What a log directory knows about one of its logs.
 *
 * @param topic empty if neither the log's {@code partition.metadata} nor an earlier inventory has told it
 */
public record InventoryEntry(LogFolder folder, Optional<TopicId> topic, Offsets offsets) {

    /**
     * The offsets of a log's last checkpoint.
     *
     * @param logStartOffset -1 if it is not known
     */
    public record Offsets(long recoveryPoint, long highWatermark, long logStartOffset) {
        /** Promises nothing, so that recovery after a crash verifies the whole log. */
        static final Offsets UNKNOWN = new Offsets(0, 0, -1);

        static final Offsets OF_EMPTY_LOG = new Offsets(0, 0, 0);

        static Offsets of(ReplicaCheckpoint checkpoint) {
            return new Offsets(
                    checkpoint.recoveryPoint().offset(), checkpoint.highWatermark(), checkpoint.logStartOffset());
        }
    }

    public Optional<PartitionId> id() {
        return topic.map(known -> new PartitionId(known, folder.partition().partition()));
    }

    public LogFolder.State state() {
        return folder.state();
    }

    /** Returns true if no inventory has given this log checkpoints, as is so for a folder that an operator has put here. */
    boolean isUnlisted() {
        return offsets.equals(Offsets.UNKNOWN);
    }

    public InventoryEntry with(Offsets newer) {
        return new InventoryEntry(folder, topic, newer);
    }

    InventoryEntry movedTo(LogFolder renamed) {
        return new InventoryEntry(renamed, topic, offsets);
    }
}
