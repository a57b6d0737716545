package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import java.util.Optional;

/**
 * An operator's stored request to decommission or replace a broker.
 *
 * @param successor the broker that takes over the retiring broker's replicas and its vote in the metadata quorum; empty
 *     to spread the replicas and leave the voters unchanged
 * @param forgets true to unregister the broker once it is stopped and has neither replicas nor a vote
 * @param throttleBytesPerSecond see {@link Reassignment}
 */
public record Retirement(Optional<BrokerId> successor, boolean forgets, long throttleBytesPerSecond) {
    public Retirement {
        if (throttleBytesPerSecond < 0) {
            throw new IllegalArgumentException("a throttle of " + throttleBytesPerSecond + " bytes per second");
        }
    }
}
