package io.lograft.client.queue;

import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.client.core.queue.QueueWorkerDecision;
import io.lograft.client.transport.ClientTracer;
import io.lograft.client.transport.queue.LeasedRecord;
import io.lograft.client.transport.queue.QueueWorkerRuntime;
import io.lograft.model.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A queue record that this worker has leased. Settle it once: acknowledge, retry, reject or release it.
 *
 * <pre>{@code
 * for (Delivery delivery : worker.receive(Duration.ofSeconds(1))) {
 *     bill(delivery.record().valueText());
 *     delivery.ack();
 * }
 * }</pre>
 *
 * <p>May be used by any thread, and no method blocks. The futures complete once the settlement is stored, on the
 * client's network thread. They fail with LEASE_LOST if it cannot be confirmed; the record may then be delivered again.
 * A second settlement is ignored, and returns the future of the first.
 */
public final class Delivery {
    private final QueueWorkerRuntime runtime;
    private final String member;
    private final LeasedRecord leased;
    private final ConsumerRecord record;
    /** The first settlement that the application has asked for, or null. */
    private volatile QueueWorkerDecision decision;

    Delivery(QueueWorkerRuntime runtime, String member, LeasedRecord leased, ConsumerRecord record) {
        this.runtime = runtime;
        this.member = member;
        this.leased = leased;
        this.record = record;
    }

    public ConsumerRecord record() {
        return record;
    }

    /** Returns the delivery count, which starts at 1. */
    public int attempt() {
        return leased.attempt();
    }

    /** Acknowledges the record as processed. */
    public CompletableFuture<Void> ack() {
        return settle(DeliveryOutcome.ACK);
    }

    /** Fails this attempt. The record is redelivered after the queue's backoff, unless this was its last attempt. */
    public CompletableFuture<Void> retry() {
        return retry("");
    }

    /** Fails this attempt like {@link #retry()}, with a reason that {@code queue explain} and the dead letter show. */
    public CompletableFuture<Void> retry(String reason) {
        return settle(DeliveryOutcome.retry(reason));
    }

    /**
     * Fails this attempt like {@link #retry()}, with this backoff. Throws IllegalArgumentException if it exceeds the
     * topic's retention.
     */
    public CompletableFuture<Void> retryAfter(Duration pause) {
        return settle(DeliveryOutcome.retryAfter(pause, ""));
    }

    /** Sends the record to the dead-letter topic without further attempts. */
    public CompletableFuture<Void> reject(String reason) {
        return settle(DeliveryOutcome.reject(reason));
    }

    /** Returns an unprocessed record to the queue, without counting an attempt. */
    public CompletableFuture<Void> release() {
        return settle(DeliveryOutcome.RELEASE);
    }

    /** Renews the lease. The record stays unsettled. */
    public CompletableFuture<Void> renew() {
        return settle(DeliveryOutcome.RENEW);
    }

    /** Acknowledges, retries, rejects, releases or renews the record, as the outcome specifies. */
    public CompletableFuture<Void> settle(DeliveryOutcome outcome) {
        outcome.checkBackoff(leased.terms().retentionMs());
        if (outcome.decision.kind() != QueueWorkerDecision.Kind.RENEW) {
            if (decision == null) {
                decision = outcome.decision;
            }
            runtime.settle(leased, outcome.decision);
            return leased.ended();
        }
        return leased.terms().isRenewable()
                ? runtime.renew(leased)
                : CompletableFuture.failedFuture(new LograftException(
                        ErrorCode.INVALID_REQUEST, "the queue has share.renew.acknowledge.enable=false"));
    }

    /**
     * Returns a future that completes when the record's settlement is stored. It also fails if the lease is lost first.
     */
    public CompletableFuture<Void> settled() {
        return leased.ended();
    }

    /**
     * Returns true once this record's lease is known to have ended without a confirmed acknowledgement, retry,
     * rejection or release. A long-running handler can then stop early.
     */
    public boolean isLost() {
        return leased.ended().isCompletedExceptionally();
    }

    /**
     * Returns a receipt with which another process can call {@link Queues#settle}. See
     * {@link QueueOptions#withReceipts}.
     */
    public String receipt() {
        return new QueueLeaseReceipt(
                        member + leased.terms().receiptSuffix(),
                        record.topicPartition(),
                        record.offset(),
                        leased.terms().retentionMs())
                .text();
    }

    /** Runs the handler in a span, which also fails if the handler retries or rejects the record without throwing. */
    void handleTraced(ClientTracer tracer, String queue, QueueHandler handler) throws Exception {
        ClientTracer.ProcessSpan span = tracer.startProcess(new ClientTracer.Received(
                record.topicPartition(), record.offset(), record.headers(), queue, attempt()));
        span.run(() -> {
            handler.handle(this);
            QueueWorkerDecision made = decision;
            if (made != null
                    && (made.kind() == QueueWorkerDecision.Kind.RETRY
                            || made.kind() == QueueWorkerDecision.Kind.REJECT)) {
                span.failed(made.kind().name(), made.reason());
            }
        });
    }

    /** For example {@code orders-3@42, attempt 2}. */
    @Override
    public String toString() {
        return record + ", attempt " + attempt();
    }
}
