package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.DeadRecordReference;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.model.TopicId;
import java.util.Optional;

/**
 * Finds the topic that a record in a queue's dead-letter topic originally came from, in one snapshot of the cluster
 * metadata.
 */
public interface DeadLetterSourceResolver {
    /** {@code isDeleted} is true for a topic that is deleted, but can still be restored. */
    record Source(TopicId id, int partitionCount, boolean isDeleted) {}

    Optional<Source> withId(TopicId id);

    /** Finds a topic by name, preferring an existing topic to a deleted one. */
    Optional<Source> named(String name);

    /**
     * Finds the source by id, or else by name, as it may be a mirror's copy. Its leader then compares the record with
     * the dead letter.
     */
    default Optional<Source> of(ParsedDeadLetter letter) {
        return letter.record()
                .fingerprint()
                .flatMap(DeadRecordReference.Fingerprint::topicId)
                .flatMap(this::withId)
                .or(() -> named(letter.topic()));
    }
}
