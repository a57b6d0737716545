package io.lograft.broker.host.life;

import io.lograft.model.PartitionId;
import java.util.Optional;

/**
 * Files under a partition's name on which no replica runs.
 *
 * @param id empty where the files do not say whose they are
 */
public record IdleFiles(Optional<PartitionId> id, Condition condition) {
    /** The state of the files. */
    public enum Condition {
        /** A whole log. */
        RECOVERED,
        /** Lost: the broker reports that before it is let in, and an empty log takes their place once there is a leader. */
        DAMAGED,
        /** Cannot be opened, and may be whole all the same. */
        UNREADABLE,
        DELETING,
        /** The deletion failed, and is tried again. */
        UNDELETED
    }

    /** True from the decision to delete the files until they are gone. */
    boolean isLeaving() {
        return condition == Condition.DELETING || condition == Condition.UNDELETED;
    }

    /** Damage that a start would miss after a clean stop. A missing topic id is found by every start. */
    boolean needRecovery() {
        return condition != Condition.RECOVERED && (condition != Condition.DAMAGED || id.isPresent());
    }
}
