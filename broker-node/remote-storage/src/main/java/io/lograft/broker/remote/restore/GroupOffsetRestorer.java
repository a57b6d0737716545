package io.lograft.broker.remote.restore;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Gives groups and queues their saved offsets. An offset that a group already has stays, so a call may be repeated.
 * A call fails with a {@link RequestFailedException}. Safe for use by several threads.
 */
public interface GroupOffsetRestorer {
    CompletableFuture<Void> commit(String group, List<BackedUpGroupOffset> offsets);

    /** Restores a queue's offsets, and creates the queue if it is missing. */
    CompletableFuture<Void> start(String queue, List<BackedUpGroupOffset> offsets);
}
