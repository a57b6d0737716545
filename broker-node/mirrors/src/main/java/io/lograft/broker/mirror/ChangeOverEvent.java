package io.lograft.broker.mirror;

import io.lograft.broker.access.RefusedException;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The result of a {@link ChangeOverEffect} during a mirror's promotion or failover. */
public sealed interface ChangeOverEvent {

    /** The effect is carried out. It is also the first event of a run. */
    record Done() implements ChangeOverEvent {}

    record Failed(RefusedException cause) implements ChangeOverEvent {}

    /**
     * The source's selected topics were compared with those here.
     *
     * @param copied those that the mirror copies or would create
     * @param skipped the others that the operator may expect here, each with its reason
     * @param notes sentences about the copied ones
     */
    record TopicsSynced(List<String> copied, SortedMap<String, String> skipped, List<String> notes)
            implements ChangeOverEvent {}

    /** {@code isCurrent} is true if every live broker has answered from the newest metadata. */
    record Surveyed(List<CopyReport> copies, boolean isCurrent) implements ChangeOverEvent {}

    record AccessRead(SortedMap<String, Access> topics) implements ChangeOverEvent {}

    /** Whether a topic of the source takes records. */
    enum Access {
        WRITABLE,
        READ_ONLY,
        /** The source is a Kafka, or lacks the topic, or mirrors it, which the setting does not stop. */
        NOT_SETTABLE,
        /** The source does not show the topic's settings. */
        UNKNOWN
    }

    /** Lists the permanent refusals, such as for a missing permission. Any other error fails the whole effect. */
    record Altered(SortedMap<String, String> refusals) implements ChangeOverEvent {}

    record EndsRead(SortedMap<TopicPartition, Long> stableOffsets, SortedMap<TopicPartition, Long> highWatermarks)
            implements ChangeOverEvent {}

    /** {@code obstacle} says why no offsets were committed; empty if they were. */
    record OffsetsCopied(Optional<String> obstacle, List<String> notes) implements ChangeOverEvent {}
}
