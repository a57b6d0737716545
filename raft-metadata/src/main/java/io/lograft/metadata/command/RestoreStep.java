package io.lograft.metadata.command;

import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicId;
import java.util.List;

/**
 * One idempotent metadata change in the restore of a topic or a cluster. {@link Undelete} and {@link AdoptReplicas} are
 * each a complete operation. {@link SkipLost} and {@link SetSchemaIdFloor} follow a restore of copied files. Restoring
 * a cluster from remote storage takes the steps {@link Begin}, {@link Adopt}, {@link Create} and {@link Finish}, in that order.
 */
public sealed interface RestoreStep {
    /**
     * Recreates a deleted topic under its id, with the pointers that it has left.
     *
     * @param newName empty for the name that it had
     * @param timeMs 0 in old logs
     * @param exchanges only in a command of 0.6.0 to 0.8.0: a topic that has the name now gets another one
     */
    record Undelete(TopicId id, long placementSeed, String newName, long timeMs, boolean exchanges)
            implements RestoreStep {}

    /**
     * Binds an empty cluster to the one that it is restored from.
     *
     * @param nextProducerId above all ids that the source has handed out
     */
    record Begin(String source, long nextProducerId) implements RestoreStep {}

    /** Stores the pointers of topics that are not created yet, and the source's deleted topics. */
    record Adopt(List<RemoteLogRecord> logs, List<DeletedTopicRecord> deletedTopics) implements RestoreStep {
        public Adopt {
            logs = List.copyOf(logs);
            deletedTopics = List.copyOf(deletedTopics);
        }
    }

    /** Creates a topic of the source, which is described as if it had been deleted. */
    record Create(DeletedTopicRecord topic, long placementSeed) implements RestoreStep {}

    /** Ends the restore. A later one may still take over the source's objects. */
    record Finish(OriginRecord origin) implements RestoreStep {}

    /**
     * Adopts logs that a broker has on disk, although the restored metadata do not assign them there.
     */
    record AdoptReplicas(BrokerId broker, DirectoryId directory, List<LostReplica> logs) implements RestoreStep {
        public AdoptReplicas {
            logs = List.copyOf(logs);
        }
    }

    /**
     * Makes these partitions skip the offsets and epochs that were used after the brokers' files were copied. The first
     * step with a new number begins the restore, with its identity and time.
     */
    record SkipLost(int number, long identity, long timeMs, List<LostReplica> logs) implements RestoreStep {
        public SkipLost {
            logs = List.copyOf(logs);
        }
    }

    /** Decides where schema ids continue after a restore of copied files, unless another broker has. */
    record SetSchemaIdFloor(int floor) implements RestoreStep {}
}
