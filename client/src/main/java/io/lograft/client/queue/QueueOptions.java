package io.lograft.client.queue;

import io.lograft.client.ReadMemory;
import java.util.Objects;

/**
 * The configuration of a {@link QueueConsumer}.
 *
 * <pre>{@code
 * QueueConsumer worker = cluster.queue("billing", QueueOptions.defaults().withRecordsMax(10));
 * }</pre>
 *
 * <p>Immutable.
 */
public final class QueueOptions {
    private static final QueueOptions DEFAULTS = new QueueOptions(500, "", false, ReadMemory.UNBOUNDED);

    final int recordsMax;
    final String clientId;
    final boolean hasReceipts;
    final ReadMemory memory;

    private QueueOptions(int recordsMax, String clientId, boolean hasReceipts, ReadMemory memory) {
        this.recordsMax = recordsMax;
        this.clientId = clientId;
        this.hasReceipts = hasReceipts;
        this.memory = memory;
    }

    public static QueueOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with this limit on the records in one {@code receive}, and in one request to a leader. The default
     * is 500.
     */
    public QueueOptions withRecordsMax(int count) {
        if (count < 1 || count > 100_000) {
            throw new IllegalArgumentException("recordsMax " + count + " is not in 1..100000");
        }
        return new QueueOptions(count, clientId, hasReceipts, memory);
    }

    /** Returns a copy with this worker name, which the queue's description shows. */
    public QueueOptions withClientId(String name) {
        return new QueueOptions(recordsMax, Objects.requireNonNull(name, "name"), hasReceipts, memory);
    }

    /**
     * Returns a copy whose leases last until they expire, even if the worker is closed, so that another process can
     * settle them by {@link Delivery#receipt}. Such a worker is not listed as a member.
     */
    public QueueOptions withReceipts() {
        return new QueueOptions(recordsMax, clientId, true, memory);
    }

    /** Returns a copy that keeps the batches of unsettled records within this memory. */
    public QueueOptions withMemory(ReadMemory limit) {
        return new QueueOptions(recordsMax, clientId, hasReceipts, Objects.requireNonNull(limit, "limit"));
    }
}
