package io.lograft.broker.sim.combined;

import java.time.Duration;
import java.util.Map;

/** What removes the records of the input topic that a run mirrors. */
enum MirroredInput {
    NOTHING,
    /** The stage deletes what it has finished, as Kafka Streams does in a repartition topic. */
    PURGED,
    /** The same, and the standby delays a deletion only for a moment. */
    PURGED_WITH_SHORT_DELAY,
    /** The standby has a retention of its own. */
    EXPIRED,
    /** All records have the same key. */
    COMPACTED;

    Map<String, String> settings() {
        return switch (this) {
            case EXPIRED -> Map.of("retention.ms", "300", "segment.ms", "300");
            case COMPACTED ->
                Map.of("cleanup.policy", "compact", "segment.ms", "300", "min.cleanable.dirty.ratio", "0");
            case NOTHING, PURGED, PURGED_WITH_SHORT_DELAY -> Map.of();
        };
    }

    boolean isPurged() {
        return this == PURGED || this == PURGED_WITH_SHORT_DELAY;
    }

    /** The longer one outlasts a run. */
    Duration deletionDelay() {
        return Duration.ofMillis(this == PURGED_WITH_SHORT_DELAY ? 1_500 : 600_000);
    }
}
