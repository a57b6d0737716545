package io.lograft.client.queue;

import io.lograft.client.core.queue.QueueWorkerDecision;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * What a consumer does with a record that it received from a queue: acknowledge, retry, reject or release it, or renew
 * its lease.
 *
 * <pre>{@code
 * cluster.queues().settle("billing", receipt, DeliveryOutcome.reject("no such customer"));
 * }</pre>
 *
 * <p>Immutable. {@link Delivery} explains the outcomes.
 */
public final class DeliveryOutcome {
    public static final DeliveryOutcome ACK = new DeliveryOutcome(QueueWorkerDecision.ACK);
    public static final DeliveryOutcome RELEASE = new DeliveryOutcome(QueueWorkerDecision.UNTRIED);
    public static final DeliveryOutcome RENEW = new DeliveryOutcome(QueueWorkerDecision.RENEW);

    final QueueWorkerDecision decision;

    private DeliveryOutcome(QueueWorkerDecision decision) {
        this.decision = decision;
    }

    public static DeliveryOutcome retry(String reason) {
        return new DeliveryOutcome(
                new QueueWorkerDecision(QueueWorkerDecision.Kind.RETRY, QueueWorkerDecision.BY_QUEUE, reason));
    }

    public static DeliveryOutcome retryAfter(Duration pause, String reason) {
        if (pause.isNegative()) {
            throw new IllegalArgumentException("the pause " + pause + " is negative");
        }
        return new DeliveryOutcome(
                new QueueWorkerDecision(QueueWorkerDecision.Kind.RETRY, TimeUnit.MILLISECONDS.convert(pause), reason));
    }

    public static DeliveryOutcome reject(String reason) {
        return new DeliveryOutcome(
                new QueueWorkerDecision(QueueWorkerDecision.Kind.REJECT, QueueWorkerDecision.BY_QUEUE, reason));
    }

    /** Throws if retention would delete the record during its backoff. {@code retentionMs} is -1 for no limit. */
    void checkBackoff(long retentionMs) {
        if (retentionMs >= 0 && decision.backoffMs() > retentionMs) {
            throw new IllegalArgumentException("a pause of " + decision.backoffMs()
                    + " ms is longer than the topic's retention.ms of " + retentionMs);
        }
    }
}
