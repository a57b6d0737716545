package io.lograft.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;

/**
 * Implements {@code Consumer.poll} around the {@link ConsumerPoller}, which only reads records. The group, the
 * assignment and the warnings get their turns inside a poll. Owned by: the consumer's thread.
 */
final class ConsumerPollHandler {
    /** A longer timeout of a poll would overflow in nanoseconds. */
    private static final Duration TIMEOUT_MAX = Duration.ofDays(36_500);

    private final ConsumerPoller feed;
    /** Null without a group. */
    private final ConsumerRebalanceHandler group;

    private final AssignedPartitions assigned;
    private final ConsumerManualAssignment manual;
    private final ConsumerLastPoll lastPoll;
    private final ConsumerPollLoopSends sends;
    private final ConsumerWarnings warnings;
    private final ConsumerTelemetry telemetry;
    private final ConsumerLifecycle lifecycle;

    /** Whether the last poll has ended because its thread was interrupted. */
    private boolean wasInterrupted;

    ConsumerPollHandler(
            ConsumerPoller feed,
            ConsumerRebalanceHandler group,
            AssignedPartitions assigned,
            ConsumerManualAssignment manual,
            ConsumerLastPoll lastPoll,
            ConsumerPollLoopSends sends,
            ConsumerWarnings warnings,
            ConsumerTelemetry telemetry,
            ConsumerLifecycle lifecycle) {
        this.feed = feed;
        this.group = group;
        this.assigned = assigned;
        this.manual = manual;
        this.lastPoll = lastPoll;
        this.sends = sends;
        this.warnings = warnings;
        this.telemetry = telemetry;
        this.lifecycle = lifecycle;
    }

    List<ConsumerRecord> poll(Duration timeout, int recordsMax) {
        if (group == null) {
            return fetch(timeout, recordsMax);
        }
        lastPoll.beforePoll();
        if (lifecycle.isStopping()) {
            throw new IllegalStateException("the consumer is closed");
        }
        if (lifecycle.processing() == null) {
            sends.followThisThread();
        }
        int recordCount = 0;
        try {
            List<ConsumerRecord> records = fetch(timeout, Math.min(recordsMax, group.pollStarted()));
            recordCount = records.size();
            return lastPoll.track(records, record -> record);
        } finally {
            group.pollEnded(recordCount);
        }
    }

    private List<ConsumerRecord> fetch(Duration timeout, int recordsMax) {
        boolean isRepeated = wasInterrupted;
        wasInterrupted = false;
        try {
            long startNs = System.nanoTime();
            long timeoutNs =
                    timeout.isNegative() ? 0 : (timeout.compareTo(TIMEOUT_MAX) < 0 ? timeout : TIMEOUT_MAX).toNanos();
            List<ConsumerRecord> records = feed.poll(startNs + timeoutNs, recordsMax, this::serve);
            telemetry.polled(records.size(), feed.takeReadBytes(), startNs);
            return records;
        } catch (LograftException e) {
            telemetry.pollFailed(e);
            throw e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (isRepeated) {
                // A loop that ignores the flag would never wait again.
                throw new CancellationException("the consumer's thread is interrupted");
            }
            wasInterrupted = true;
            return List.of();
        }
    }

    private void serve() {
        if (group != null) {
            group.onPoll();
        }
        assigned.followTopics();
        manual.beginAdded();
        warnings.check(assigned.byName().keySet(), group);
        assigned.requirePositions();
    }
}
