package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.MirrorChange;
import java.util.List;
import java.util.SortedSet;

/**
 * An action that {@link MirrorChangeOverCore}, the state machine of a mirror's promotion or failover, requests next. Each
 * action's comment names the event that reports its success.
 */
public sealed interface MirrorChangeOverEffect {

    /** Creates the source's new topics and partitions here. {@link MirrorChangeOverEvent.TopicsSynced} */
    record SyncTopics() implements MirrorChangeOverEffect {}

    /** Collects the mirroring progress from this cluster's leaders. {@link MirrorChangeOverEvent.ProgressCollected} */
    record CollectProgress() implements MirrorChangeOverEffect {}

    /** Asks the source whether its topics take records. {@link MirrorChangeOverEvent.AccessRead} */
    record ReadAccess(SortedSet<String> topics) implements MirrorChangeOverEffect {}

    /** Sets or removes {@code read.only} at the source. {@link MirrorChangeOverEvent.Altered} */
    record SetReadOnly(SortedSet<String> topics, boolean isReadOnly) implements MirrorChangeOverEffect {}

    /** Asks the source where its topics end. {@link MirrorChangeOverEvent.EndsRead} */
    record ReadEnds(SortedSet<String> topics) implements MirrorChangeOverEffect {}

    /** Copies the groups' offsets for these topics. {@link MirrorChangeOverEvent.OffsetsCopied} */
    record CopyOffsets(SortedSet<String> topics) implements MirrorChangeOverEffect {}

    /** Asks where these topics start here. {@link MirrorChangeOverEvent.StartsRead} */
    record ReadStarts(SortedSet<String> topics) implements MirrorChangeOverEffect {}

    /** Asks where the groups here stand in these topics. {@link MirrorChangeOverEvent.GroupsRead} */
    record ReadGroups(SortedSet<String> topics) implements MirrorChangeOverEffect {}

    /** Lets the ids of new schemas jump so many times. {@link MirrorChangeOverEvent.Done} */
    record SkipSchemaIds(int jumpCount) implements MirrorChangeOverEffect {}

    /** Submits the changes, and fails if one is refused. {@link MirrorChangeOverEvent.Done} */
    record Submit(List<MirrorChange> changes) implements MirrorChangeOverEffect {}

    /** Waits for this time. {@link MirrorChangeOverEvent.Done} */
    record Wait(long ms) implements MirrorChangeOverEffect {}

    /** The run is over. These topics have become writable, and the groups stand at these offsets. */
    record Succeed(SortedSet<String> topics, List<String> notes, MirrorLocalOffsets groups)
            implements MirrorChangeOverEffect {}

    /** Ends the run with a failure. */
    record Fail(RequestFailedException cause) implements MirrorChangeOverEffect {}
}
