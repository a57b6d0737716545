package io.lograft.client.queue;

import io.lograft.client.ReadMemory;
import java.util.Objects;

/**
 * How a worker takes records.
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

    /** The most records that one {@code receive} returns, and that a leader is asked for at once; by default 500. */
    public QueueOptions withRecordsMax(int count) {
        if (count < 1 || count > 100_000) {
            throw new IllegalArgumentException("recordsMax " + count + " is not in 1..100000");
        }
        return new QueueOptions(count, clientId, hasReceipts, memory);
    }

    /** The worker's name in the queue's description. */
    public QueueOptions withClientId(String name) {
        return new QueueOptions(recordsMax, Objects.requireNonNull(name, "name"), hasReceipts, memory);
    }

    /**
     * Leases last until they expire, even if the worker is closed, so that another process can settle them by {@link
     * Delivery#receipt}. Such a worker is not listed as a member.
     */
    public QueueOptions withReceipts() {
        return new QueueOptions(recordsMax, clientId, true, memory);
    }

    /** The batches of unsettled records stay within this memory. */
    public QueueOptions withMemory(ReadMemory limit) {
        return new QueueOptions(recordsMax, clientId, hasReceipts, Objects.requireNonNull(limit, "limit"));
    }
}
