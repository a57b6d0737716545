package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.DeadRecord;
import io.lograft.broker.queue.Letter;
import io.lograft.model.TopicId;
import java.util.Optional;

/** The topics that dead letters can name, as one version of the metadata has them. */
public interface LetterSources {
    /** {@code isDeleted} is true for a topic that is deleted, but can still be restored. */
    record Source(TopicId id, int partitionCount, boolean isDeleted) {}

    Optional<Source> withId(TopicId id);

    /** A topic that exists comes before a deleted one. */
    Optional<Source> named(String name);

    /** A topic of the same name may be a mirror's copy. Its leader compares the record with the letter. */
    default Optional<Source> of(Letter letter) {
        return letter.record()
                .evidence()
                .flatMap(DeadRecord.Evidence::topicId)
                .flatMap(this::withId)
                .or(() -> named(letter.topic()));
    }
}
