package io.lograft.broker.access;

import io.lograft.metadata.image.TopicImage;
import java.util.Optional;

/** The cost of a topic's change in the quota for changes: its partitions, as in Kafka, and at least 1. Pure. */
public final class Mutations {
    /** More are refused, and a refusal must not cost hours. */
    private static final int PARTITIONS_MAX = 10_000;

    private Mutations() {}

    /** Applications make sure of their topics at each start. */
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
