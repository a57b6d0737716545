package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.SavedOffset;
import java.util.List;

/**
 * Gives groups and queues their saved offsets. An offset that a group already has stays, so a call may be repeated.
 * Calls block, and throw {@link RestoreException}. Safe for use by several threads.
 */
public interface RestoredOffsets {
    void commit(String group, List<SavedOffset> offsets);

    /** Creates the queue if it is missing. */
    void start(String queue, List<SavedOffset> offsets);
}
