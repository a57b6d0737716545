package io.lograft.broker.gateway;

import io.lograft.client.Consumer;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits a group's offsets past the {@link SubscribeOffsetGaps} of a Subscribe stream. Otherwise a group that has read
 * everything would have a lag, and retention would delete its position. Owned by: the stream's thread.
 */
final class SubscribeGapCommitter {
    private static final Logger LOG = LoggerFactory.getLogger(SubscribeGapCommitter.class);

    private final Consumer consumer;
    private final SubscribeOffsetGaps gaps;
    /** Whether the client commits with Transact. Such commits do not pass through the stream. */
    private final boolean isTransactional;

    private CompletableFuture<Void> inFlight = CompletableFuture.completedFuture(null);

    SubscribeGapCommitter(Consumer consumer, SubscribeOffsetGaps gaps, boolean isTransactional) {
        this.consumer = consumer;
        this.gaps = gaps;
        this.isTransactional = isTransactional;
    }

    /** Call it about once a second. Throws if the stream must end. */
    void commitWhileReading() {
        Map<TopicPartition, Long> positions = positions();
        if (isTransactional) {
            // A lookup waits for the open transactions of its partitions, so it must not slow down busy ones.
            positions.keySet().retainAll(gaps.takeIdle());
            commitAndWait(positions);
        } else if (inFlight.isDone()) {
            noteFailedCommit();
            Map<TopicPartition, Long> offsets = gaps.takeSkippable(positions);
            if (!offsets.isEmpty()) {
                // The client's later commits follow this one in order.
                inFlight = consumer.commitAsync(SimpleApiRecordConverter.toSdk(offsets));
            }
        }
    }

    /** Call it after the client's last commits of these partitions. Throws if the stream must end. */
    void commitBeforeRelease(Set<TopicPartition> partitions) {
        noteFailedCommit();
        Map<TopicPartition, Long> positions = positions();
        positions.keySet().retainAll(partitions);
        commitAndWait(positions);
    }

    private void noteFailedCommit() {
        if (inFlight.isCompletedExceptionally()) {
            LOG.debug("a commit past the last records has failed", inFlight.exceptionNow());
            inFlight = CompletableFuture.completedFuture(null);
            gaps.skipFailed();
        }
    }

    private void commitAndWait(Map<TopicPartition, Long> positions) {
        if (isTransactional) {
            lookUpCommits(gaps.awaitingCommit(positions));
        }
        Map<TopicPartition, Long> offsets = gaps.takeSkippable(positions);
        if (offsets.isEmpty()) {
            return;
        }
        try {
            consumer.commit(SimpleApiRecordConverter.toSdk(offsets));
        } catch (LograftException e) {
            gaps.skipFailed();
            if (isTransactional && e.code().isRetriable() && e.code() != ErrorCode.REBALANCE_IN_PROGRESS) {
                // The commit could still arrive, and undo that of a later transaction. It is refused once the member
                // has left its group.
                throw new LograftException(ErrorCode.UNAVAILABLE, e.getMessage() + "; subscribe again", e);
            }
            LOG.debug("{} are not committed past their last records: {}", offsets.keySet(), e.getMessage());
        }
    }

    private void lookUpCommits(Set<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return;
        }
        try {
            consumer.committed(partitions).forEach((partition, point) -> gaps.committed(partition, point.offset()));
        } catch (LograftException e) {
            LOG.debug("the committed offsets of {} are not known: {}", partitions, e.getMessage());
        }
    }

    private Map<TopicPartition, Long> positions() {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        consumer.positions().forEach((partition, point) -> offsets.put(partition, point.offset()));
        return offsets;
    }
}
