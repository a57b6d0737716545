package io.lograft.broker.log.config;

import java.time.Duration;

/**
 * Delays retention and compaction for the records of a mirrored partition that groups read again after a failover.
 *
 * @param fromOffset the first such record; {@code Long.MAX_VALUE} if there is none
 * @param delayMs the longest delay ({@code mirror.deletion.delay.max.ms})
 */
public record MirrorHoldConfig(long fromOffset, long delayMs) {
    /** Holds no record, and has the documented default delay. */
    public static final MirrorHoldConfig NONE =
            new MirrorHoldConfig(Long.MAX_VALUE, Duration.ofHours(1).toMillis());

    public boolean isActive() {
        return fromOffset < Long.MAX_VALUE && delayMs > 0;
    }
}
