package io.lograft.client;

/**
 * Where a consumer starts without a position, and where it goes on when its position no longer exists because retention
 * has deleted it.
 *
 * <pre>{@code
 * Consumer tail = cluster.consumer(ConsumerOptions.builder().offsetReset(OffsetReset.LATEST).build());
 * }</pre>
 */
public enum OffsetReset {
    /** At the oldest record: nothing that exists is left out. */
    EARLIEST,
    /**
     * At the end: earlier records are left out, also where the position was deleted. In a partition that is added while
     * its topic is read: at its start.
     */
    LATEST,
    /** Nowhere: {@link Consumer#poll} throws until the application seeks. */
    ERROR,
    /**
     * As {@link #LATEST} without a position; but where retention has deleted the position, at the oldest record. So
     * nothing that still exists is left out once the consumer, or its group, has begun.
     */
    FROM_NOW_ON
}
