package io.lograft.broker.host.life;

import io.lograft.model.PartitionId;
import java.util.Optional;

/**
 * The files of a partition for which no replica is running in their log directory, such as a log just recovered or one
 * awaiting deletion.
 *
 * @param id the partition's id; empty if the files lack a topic id
 */
public record InactiveReplicaFiles(Optional<PartitionId> id, Condition condition) {
    /** The state of the files. */
    public enum Condition {
        /** The log is intact. */
        RECOVERED,
        /**
         * The replica is lost. The broker reports that before it is unfenced, and replaces the files with an empty log
         * once there is a leader.
         */
        DAMAGED,
        /** The files cannot be opened, but may be intact. */
        UNREADABLE,
        DELETING,
        /** The deletion failed, and is tried again. */
        UNDELETED
    }

    /** Returns true from the decision to delete the files until they are gone. */
    boolean isBeingDeleted() {
        return condition == Condition.DELETING || condition == Condition.UNDELETED;
    }

    /**
     * Returns true for damage that startup would miss after a clean shutdown. A missing topic id is always detected.
     */
    boolean needRecovery() {
        return condition != Condition.RECOVERED && (condition != Condition.DAMAGED || id.isPresent());
    }
}
