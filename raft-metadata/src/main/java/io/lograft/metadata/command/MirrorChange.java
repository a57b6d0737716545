package io.lograft.metadata.command;

import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.SortedMap;

/**
 * A change to a mirror (which copies topics from another cluster) or to one of its topics, carried by
 * {@link MetadataCommand.AlterMirror}. Each change is idempotent.
 */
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

    /** Records that a leader skipped offsets that the source no longer has. */
    record Skip(PartitionId partition, TopicLink.Gap gap) implements MirrorChange {}

    /** A change of a {@link MirrorProgress}. */
    sealed interface ProgressChange extends MirrorChange {
        String mirror();
    }

    /**
     * Stores a step of an attempt. Its topics stop at {@code STOPPING}, and all other read-only topics are copied.
     *
     * @param replacedAttempt the step is refused unless the stored attempt is this one, or the step's own
     */
    record TakeStep(String mirror, long replacedAttempt, MirrorProgress.Attempt attempt) implements ProgressChange {}

    /**
     * Makes all topics of an attempt that is at {@code STOPPING} writable, and removes the attempt. After a failover, their
     * offsets jump.
     *
     * @param sourceEnds of the topics that are so far behind that the jump must begin at the source's last known ends
     * @param wallMs from when on groups without an offset start at the first record; 0 below {@link Feature#EARLIEST_RESET}
     */
    record Complete(
            String mirror,
            long attempt,
            TopicLink.State state,
            SortedMap<TopicId, List<Long>> endOffsets,
            boolean endsMirror,
            SortedMap<TopicId, List<Long>> sourceEnds,
            long wallMs)
            implements ProgressChange {}

    /** Removes an attempt whose changes at the source are undone. */
    record Undone(String mirror, long attempt) implements ProgressChange {}

    /** Replaces {@link MirrorProgress#groupsAtRisk}. */
    record NameGroupsAtRisk(String mirror, SortedMap<String, List<String>> groups) implements ProgressChange {}

    /** Sets a mirror's throttle. 0 removes the limit. */
    record SetThrottle(String mirror, long bytesPerSecond) implements MirrorChange {}

    /** Chooses which ACLs and users are copied from now on. Those that were copied stay. */
    record FollowAccess(Mirror mirror, FollowedAccess.Scope scope) implements MirrorChange {}

    /**
     * Changes ACLs and users together with {@link FollowedAccess#seen}, if the mirror runs and still has this scope.
     *
     * @param wallMs the time of the change; 0 in old logs
     * @param promotedCount how many topics were promoted when the change was planned. With a time, it is refused if
     *     there are more now, because it might change their ACLs
     */
    record CopyAccess(
            String mirror,
            FollowedAccess.Scope scope,
            MetadataCommand.AlterAccess change,
            List<Long> seen,
            List<Long> gone,
            long wallMs,
            int promotedCount)
            implements MirrorChange {

        public CopyAccess plannedAt(long timeMs, int promoted) {
            return new CopyAccess(mirror, scope, change, seen, gone, timeMs, promoted);
        }
    }

    /** A leader renews {@link TopicLink.Findings#caughtUpAtMs} for its partitions. */
    record CaughtUp(TopicId topic, SortedMap<Integer, Long> wallMs) implements MirrorChange {}

    /** Gives a mirrored topic the gaps of its source's partitions, so that a later failover jumps past them. */
    record CopyGaps(TopicId topic, List<OffsetGaps> gaps) implements MirrorChange {}

    /**
     * Moves the holds of a topic's partitions. The gaps of these holds are
     * ignored, because only {@link Skip} adds any.
     */
    record MoveHolds(TopicId topic, SortedMap<Integer, MirrorHold> holds) implements MirrorChange {}

    /** Adds patterns as {@link Mirror.Selection#with} does. An included one also takes back the promoted topics that were deleted. Refused if that would leave out a topic that is mirrored. */
    record Select(String mirror, List<String> included, List<String> excluded) implements MirrorChange {}

    /** Gives a topic the settings of its source, unless it has been promoted meanwhile. */
    record Configure(MetadataCommand.AlterTopic settings) implements MirrorChange {}
}
