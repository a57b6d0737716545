package io.lograft.broker.mirror;

/** What happens to a {@link PartitionCopy}. */
public sealed interface CopyEvent {

    /**
     * The own log was read, as the copy asked for.
     *
     * @param keepsRecords true if it has a retention of its own
     * @param tombstoneMs the source's {@code delete.retention.ms}
     * @param behindMs the time since the stored time at which the copy had everything; 0 if there is none
     */
    record Opened(OwnTail tail, boolean isCompacted, boolean keepsRecords, long tombstoneMs, long behindMs)
            implements CopyEvent {}

    /** The read that the copy asked for is on its way. */
    record ReadSent() implements CopyEvent {}

    record Answered(SourceAnswer answer) implements CopyEvent {}

    /** An append is committed. */
    record Appended(long nextOffset) implements CopyEvent {}

    /** An append has failed; a part of it may be in the log. */
    record AppendRefused(String reason) implements CopyEvent {}

    /** The source has no leader, or another one. */
    record Interrupted(String reason) implements CopyEvent {}

    /** The source's cluster or topic is not the one that has been copied. */
    record Replaced(String reason) implements CopyEvent {}

    /** The metadata want the partition to be copied, or no longer. A failed copy starts again only after a stop. */
    record Wanted(boolean isWanted) implements CopyEvent {}
}
