package io.lograft.metadata.command;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.SortedMap;

/** The content of {@link MetadataCommand.AlterMirror}. Each change can be repeated without harm. */
public sealed interface MirrorChange {

    /** Creates a mirror, without topics yet. */
    record Define(Mirror mirror) implements MirrorChange {}

    /** Pauses, resumes or ends a mirror. Resuming also lets its failed and stopping partitions try again. */
    record Switch(String mirror, Mirror.State state) implements MirrorChange {}

    /** Deletes a mirror; refused while it has read-only topics. */
    record Remove(String mirror) implements MirrorChange {}

    /** Creates a topic that is read-only from its first moment. */
    record LinkNew(TopicLink link, MetadataCommand.CreateTopic topic) implements MirrorChange {}

    /** Mirrors into a topic that exists and has {@code read.only=true}, which the link then replaces. */
    record LinkExisting(TopicLink link) implements MirrorChange {}

    /** Adds partitions to a mirrored topic, which clients cannot do. */
    record Grow(MetadataCommand.AddPartitions partitions) implements MirrorChange {}

    /** Takes a link to another state. The end offsets are empty unless that state makes the topic writable. */
    record Advance(TopicId topic, TopicLink.State state, List<Long> endOffsets) implements MirrorChange {
        public Advance {
            endOffsets = List.copyOf(endOffsets);
        }
    }

    /** A leader has found that its partition cannot be copied any further. */
    record Fail(PartitionId partition, String reason) implements MirrorChange {}

    /** A leader has passed over offsets that the source no longer has. */
    record Skip(PartitionId partition, TopicLink.Gap gap) implements MirrorChange {}

    /** A change of a {@link MirrorProgress}, which needs {@link MetadataVersion#STORED_PROCEDURES}. */
    sealed interface OfProgress extends MirrorChange {
        String mirror();
    }

    /**
     * Stores a step of an attempt. Its topics stop at {@code STOPPING}, and all other read-only topics are copied.
     *
     * @param replacedAttempt the step is refused unless the stored attempt is this one, or the step's own
     */
    record TakeStep(String mirror, long replacedAttempt, MirrorProgress.Attempt attempt) implements OfProgress {}

    /** Makes all topics of an attempt that is at {@code STOPPING} writable, and removes the attempt. */
    record Complete(
            String mirror,
            long attempt,
            TopicLink.State state,
            SortedMap<TopicId, List<Long>> endOffsets,
            boolean endsMirror)
            implements OfProgress {}

    /** Removes an attempt whose changes at the source are undone. */
    record Undone(String mirror, long attempt) implements OfProgress {}

    /** Replaces {@link MirrorProgress#groupsAtRisk}. */
    record NameGroupsAtRisk(String mirror, SortedMap<String, List<String>> groups) implements OfProgress {}
}
