package io.lograft.client;

import io.lograft.model.TopicPartition;
import java.util.Set;

/**
 * Is notified when a group assigns or revokes a consumer's partitions, like Kafka's {@code ConsumerRebalanceListener}.
 *
 * <p>It runs on the polling thread inside {@link Consumer#poll}, and for revocations also inside
 * {@link Consumer#unsubscribe} and {@link Consumer#close}. It may use the consumer. If it throws, the assignment still
 * changes, and that call rethrows the exception.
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

    /** Called with the newly assigned partitions. A seek here overrides the committed offset. */
    default void onAssigned(Set<TopicPartition> partitions) {}

    /**
     * Called before these partitions are revoked. Their offsets can still be committed, and no other member reads them
     * until this returns.
     */
    default void onRevoked(Set<TopicPartition> partitions) {}

    /**
     * Called when these partitions were lost because this consumer timed out. Other members may already read them, and
     * their offsets can no longer be committed.
     */
    default void onLost(Set<TopicPartition> partitions) {
        onRevoked(partitions);
    }
}
