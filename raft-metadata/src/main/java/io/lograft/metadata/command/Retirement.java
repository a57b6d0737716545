package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import java.util.Optional;

/**
 * An operator's order to take a broker out of the cluster.
 *
 * @param successor the broker that gets its replicas and its vote; empty to spread the replicas, and to leave the vote
 * @param forgets whether the cluster forgets the broker once it is stopped and has neither replicas nor a vote
 * @param throttleBytesPerSecond see {@link Reassignment}
 */
public record Retirement(Optional<BrokerId> successor, boolean forgets, long throttleBytesPerSecond) {
    public Retirement {
        if (throttleBytesPerSecond < 0) {
            throw new IllegalArgumentException("a throttle of " + throttleBytesPerSecond + " bytes per second");
        }
    }
}
