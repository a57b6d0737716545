package io.lograft.broker.queue.redrive;

import io.lograft.model.TopicId;
import java.util.Optional;

/** The topics that dead letters can name, as one version of the metadata has them. */
public interface SourceTopics {
    /** {@code isDeleted} is true for a topic that is deleted, but can still be restored. */
    record Source(TopicId id, int partitionCount, boolean isDeleted) {}

    Optional<Source> withId(TopicId id);

    /** A topic that exists comes before a deleted one. */
    Optional<Source> named(String name);
}
