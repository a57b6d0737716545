package io.lograft.broker.access;

import io.lograft.metadata.image.TopicImage;
import java.util.Optional;

/**
 * Computes the cost of a topic change for the controller mutation quota (KIP-599): the number of partitions, and at
 * least 1. Pure.
 */
public final class ControllerMutationCosts {
    /** Larger requests are rejected, and must not be throttled for hours. */
    private static final int PARTITIONS_MAX = 10_000;

    private ControllerMutationCosts() {}

    /**
     * Returns the cost of a creation. An existing topic costs 1, because applications try to create their topics at
     * every start.
     */
    public static int toCreate(Optional<TopicImage> present, int partitions) {
        return present.isPresent() ? 1 : of(partitions);
    }

    private static int of(int partitions) {
        return partitions < 1 || partitions > PARTITIONS_MAX ? 1 : partitions;
    }

    public static int toGrow(Optional<TopicImage> topic, int partitions) {
        return of(partitions - toDelete(topic));
    }

    public static int toDelete(Optional<TopicImage> topic) {
        return topic.map(known -> known.partitions().size()).orElse(1);
    }
}
