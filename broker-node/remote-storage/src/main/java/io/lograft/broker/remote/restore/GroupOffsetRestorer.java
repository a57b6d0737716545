package io.lograft.broker.remote.restore;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Restores the offsets of consumer groups and queues from a backup. It never overwrites an offset that a group already
 * has, so a call may be repeated. Failures are reported as {@link RequestFailedException}. Thread-safe.
 */
public interface GroupOffsetRestorer {
    CompletableFuture<Void> commit(String group, List<BackedUpGroupOffset> offsets);

    /** Restores a queue's offsets, and creates the queue if it is missing. */
    CompletableFuture<Void> start(String queue, List<BackedUpGroupOffset> offsets);
}
