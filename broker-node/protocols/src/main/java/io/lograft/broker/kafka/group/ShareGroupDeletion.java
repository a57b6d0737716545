package io.lograft.broker.kafka.group;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.UnservedShareGroup;
import java.util.concurrent.CompletableFuture;

/** Deletes a share group for DeleteGroups. The coordinator alone cannot, because it would leave the queue's state behind. */
public interface ShareGroupDeletion {
    /** For a broker without queues. */
    ShareGroupDeletion MISSING = group -> CompletableFuture.completedFuture(UnservedShareGroup.refusal(group));

    /** Returns a future that never fails. */
    CompletableFuture<GroupReply> delete(String groupId);
}
