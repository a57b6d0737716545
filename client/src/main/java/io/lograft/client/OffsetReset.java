package io.lograft.client;

/**
 * Where a consumer starts if it has no position, or if retention has deleted its position. The counterpart of Kafka's
 * {@code auto.offset.reset}.
 *
 * <pre>{@code
 * Consumer tail = cluster.consumer(ConsumerOptions.builder().offsetReset(OffsetReset.LATEST).build());
 * }</pre>
 */
public enum OffsetReset {
    /** Starts at the oldest record, so that no existing record is skipped. */
    EARLIEST,
    /**
     * Starts at the end and skips earlier records, also if the position was deleted. A partition that is added while
     * its topic is being read is read from its start.
     */
    LATEST,
    /** Makes {@link Consumer#poll} throw until the application seeks. */
    ERROR,
    /**
     * Starts like {@link #LATEST} without a position, but at the oldest record if retention has deleted the position.
     * So no existing record is skipped once the consumer or its group has started.
     */
    FROM_NOW_ON
}
