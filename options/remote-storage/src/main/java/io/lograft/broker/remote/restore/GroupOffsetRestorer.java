package io.lograft.broker.remote.restore;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import java.util.List;

/**
 * Restores the offsets of consumer groups and queues from a backup. It never overwrites an offset that a group already
 * has, so a call may be repeated. Its methods run in a task, and throw {@link RequestFailedException}.
 */
public interface GroupOffsetRestorer {
    void commit(String group, List<BackedUpGroupOffset> offsets);

    /** Restores a queue's offsets, and creates the queue if it is missing. */
    void start(String queue, List<BackedUpGroupOffset> offsets);
}
