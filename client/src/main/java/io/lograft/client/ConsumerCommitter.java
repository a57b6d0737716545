package io.lograft.client;

import io.lograft.client.transport.Session;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Commits a consumer's offsets when the application asks for it. Owned by: the consumer's thread. */
final class ConsumerCommitter {
    private final Session session;
    /** Throws if the consumer has no group. */
    private final Supplier<ConsumerRebalanceHandler> group;

    private final ConsumerLastPoll lastPoll;
    private final ConsumerPollLoopSends sends;
    private final ConsumerLifecycle lifecycle;
    private final long requestTimeoutMs;

    ConsumerCommitter(
            Session session,
            Supplier<ConsumerRebalanceHandler> group,
            ConsumerLastPoll lastPoll,
            ConsumerPollLoopSends sends,
            ConsumerLifecycle lifecycle,
            long requestTimeoutMs) {
        this.session = session;
        this.group = group;
        this.lastPoll = lastPoll;
        this.sends = sends;
        this.lifecycle = lifecycle;
        this.requestTimeoutMs = requestTimeoutMs;
    }

    /** Returns {@link #positionsToCommit}, without the list whose handler is still running. */
    Map<TopicPartition, OffsetAndMetadata> confirmedPositions() {
        Map<TopicPartition, OffsetAndMetadata> positions = positionsToCommit();
        ConsumerProcessLoop processing = lifecycle.processing();
        if (processing != null) {
            positions.putAll(lastPoll.positionsBefore(processing.runningList()));
        }
        return positions;
    }

    /**
     * Returns the positions behind the records that the application has seen. In a handler, it first awaits the sends.
     */
    Map<TopicPartition, OffsetAndMetadata> positionsToCommit() {
        ConsumerProcessLoop processing = lifecycle.processing();
        if (processing != null && processing.isOnItsThread()) {
            processing.beforeCommit();
        }
        return lastPoll.seenPositions();
    }

    /** Waits for the sends of the poll loop or of the handlers, and throws if one of them has failed. */
    void awaitSends() {
        sends.awaitOrThrow();
        ConsumerProcessLoop processing = lifecycle.processing();
        if (processing != null && processing.isOnItsThread()) {
            processing.beforeHandlersCommit();
        }
    }

    void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        if (session.isInLoop()) {
            throw new IllegalStateException("a callback must not wait for the consumer that runs it");
        }
        offsets.keySet().forEach(partition -> group.get().checkKnown(partition));
        awaitSends();
        lastPoll.committed(offsets);
        Failure failure = group.get().commit(offsets, requestTimeoutMs).join();
        if (failure != null) {
            throw new LograftException(failure);
        }
    }

    CompletableFuture<Void> commitAsync(Map<TopicPartition, OffsetAndMetadata> offsets) {
        awaitSends();
        lastPoll.committed(offsets);
        return group.get().commit(offsets, requestTimeoutMs).thenAccept(failure -> {
            if (failure != null) {
                throw new LograftException(failure);
            }
        });
    }
}
