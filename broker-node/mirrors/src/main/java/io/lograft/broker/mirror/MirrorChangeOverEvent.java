package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * An input to the state machine that promotes or fails over a mirror: the result of the last action
 * ({@link MirrorChangeOverEffect}) that it requested.
 */
public sealed interface MirrorChangeOverEvent {

    /** The effect is carried out. It is also the first event of a run. */
    record Done() implements MirrorChangeOverEvent {}

    record Failed(RequestFailedException cause) implements MirrorChangeOverEvent {}

    /**
     * The source's selected topics were compared with those here.
     *
     * @param copied those that the mirror copies or would create
     * @param skipped the others that the operator may expect here, each with its reason
     * @param notes sentences about the copied ones
     */
    record TopicsSynced(List<String> copied, SortedMap<String, String> skipped, List<String> notes)
            implements MirrorChangeOverEvent {}

    /** {@code isCurrent} is true if every live broker has answered from the newest metadata. */
    record ProgressCollected(List<MirrorPartitionReport> copies, boolean isCurrent) implements MirrorChangeOverEvent {}

    record AccessRead(SortedMap<String, Access> topics) implements MirrorChangeOverEvent {}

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
    record Altered(SortedMap<String, String> refusals) implements MirrorChangeOverEvent {}

    record EndsRead(SortedMap<TopicPartition, Long> stableOffsets, SortedMap<TopicPartition, Long> highWatermarks)
            implements MirrorChangeOverEvent {}

    /** {@code blockedReason} says why no offsets were committed; empty if they were. */
    record OffsetsCopied(Optional<String> blockedReason, Set<String> groups, List<String> notes)
            implements MirrorChangeOverEvent {}

    record StartsRead(SortedMap<TopicPartition, Long> starts) implements MirrorChangeOverEvent {}

    record GroupsRead(MirrorLocalOffsets groups) implements MirrorChangeOverEvent {}
}
