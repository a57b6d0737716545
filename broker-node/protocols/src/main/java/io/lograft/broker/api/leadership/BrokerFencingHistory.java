package io.lograft.broker.api.leadership;

import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records when each broker last changed its epoch, its fencing state or its draining state (being taken out of all
 * leaderships and ISRs). Only changes that the local broker has observed are included. Holds one entry per broker.
 * Written by one thread, and read by any.
 */
public final class BrokerFencingHistory {
    private final Map<BrokerId, Long> sinceMs = new ConcurrentHashMap<>();

    /** Records the time for each broker whose state differs between the two images. */
    public void changed(ClusterImage before, ClusterImage now, long wallMs) {
        if (before.index() == 0 || before.brokers().equals(now.brokers())) {
            // The first image shows the states, but not when they began.
            return;
        }
        for (BrokerImage broker : now.brokers().values()) {
            boolean isSame = before.broker(broker.id())
                    .filter(known -> known.epoch() == broker.epoch()
                            && known.fenced() == broker.fenced()
                            && known.draining() == broker.draining())
                    .isPresent();
            if (!isSame) {
                sinceMs.put(broker.id(), wallMs);
            }
        }
    }

    /** Returns when the broker's current state began, or empty if this broker did not see that. */
    OptionalLong sinceMs(BrokerId broker) {
        Long since = sinceMs.get(broker);
        return since == null ? OptionalLong.empty() : OptionalLong.of(since);
    }
}
