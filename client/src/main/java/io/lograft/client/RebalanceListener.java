package io.lograft.client;

import io.lograft.model.TopicPartition;
import java.util.Set;

/**
 * Is told which partitions come to a consumer of a group, and which go. Called by the thread that polls, inside {@link
 * Consumer#poll} (and {@link Consumer#unsubscribe} and {@link Consumer#close} for those that go); it may use the
 * consumer. Its exception comes out of that call, after the partitions have come or gone all the same.
 *
 * <pre>{@code
 * consumer.subscribe(List.of("orders"), new RebalanceListener() {
 *     @Override
 *     public void onRevoked(Set<TopicPartition> partitions) {
 *         flush(partitions);
 *         consumer.commit();
 *     }
 * });
 * }</pre>
 */
public interface RebalanceListener {

    /** These partitions are read from now on, too; a seek here goes before the committed offset. */
    default void onAssigned(Set<TopicPartition> partitions) {}

    /**
     * These partitions are given up when this returns; no other member reads them before. Their offsets can still be
     * committed.
     */
    default void onRevoked(Set<TopicPartition> partitions) {}

    /**
     * These partitions were taken away, because this consumer was silent for too long: others may read them already,
     * and nothing can be committed any more.
     */
    default void onLost(Set<TopicPartition> partitions) {
        onRevoked(partitions);
    }
}
