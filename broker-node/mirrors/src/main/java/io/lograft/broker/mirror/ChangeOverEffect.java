package io.lograft.broker.mirror;

import io.lograft.broker.access.RefusedException;
import io.lograft.metadata.command.MirrorChange;
import java.util.List;
import java.util.SortedSet;

/**
 * The next action of a mirror's promotion or failover ({@link ChangeOver}). Each effect's comment names the event that
 * reports its success.
 */
public sealed interface ChangeOverEffect {

    /** Creates the source's new topics and partitions here. {@link ChangeOverEvent.TopicsSynced} */
    record SyncTopics() implements ChangeOverEffect {}

    /** Collects the mirroring progress from this cluster's leaders. {@link ChangeOverEvent.Surveyed} */
    record Survey() implements ChangeOverEffect {}

    /** Asks the source whether its topics take records. {@link ChangeOverEvent.AccessRead} */
    record ReadAccess(SortedSet<String> topics) implements ChangeOverEffect {}

    /** Sets or removes {@code read.only} at the source. {@link ChangeOverEvent.Altered} */
    record SetReadOnly(SortedSet<String> topics, boolean isReadOnly) implements ChangeOverEffect {}

    /** Asks the source where its topics end. {@link ChangeOverEvent.EndsRead} */
    record ReadEnds(SortedSet<String> topics) implements ChangeOverEffect {}

    /** Copies the groups' offsets for these topics. {@link ChangeOverEvent.OffsetsCopied} */
    record CopyOffsets(SortedSet<String> topics) implements ChangeOverEffect {}

    /** Lets the ids of new schemas jump so many times. {@link ChangeOverEvent.Done} */
    record SkipSchemaIds(int jumpCount) implements ChangeOverEffect {}

    /** Submits the changes, and fails if one is refused. {@link ChangeOverEvent.Done} */
    record Submit(List<MirrorChange> changes) implements ChangeOverEffect {}

    /** Waits for this time. {@link ChangeOverEvent.Done} */
    record Wait(long ms) implements ChangeOverEffect {}

    /** The run is over. These topics have become writable. */
    record Succeed(SortedSet<String> topics, List<String> notes) implements ChangeOverEffect {}

    /** Ends the run with a failure. */
    record Fail(RefusedException cause) implements ChangeOverEffect {}
}
