package io.lograft.broker.mirror;

/** An input to a mirrored partition's state machine, {@link MirrorPartitionCore}. */
public sealed interface MirrorPartitionEvent {

    /**
     * The tail of the local log was read, as the core requested.
     *
     * @param keepsRecords true if the local topic has its own retention
     * @param tombstoneMs the source's {@code delete.retention.ms}
     * @param behindMs the time since the copy was last recorded as caught up; 0 if it never was
     * @param deletionDelayMs the time after which the copy follows a deletion even if groups need the records
     */
    record Opened(
            MirrorLocalLogTail tail,
            boolean isCompacted,
            boolean keepsRecords,
            long tombstoneMs,
            long behindMs,
            long deletionDelayMs)
            implements MirrorPartitionEvent {}

    /** The requested fetch is in flight. */
    record ReadSent() implements MirrorPartitionEvent {}

    /**
     * The source has answered the fetch.
     *
     * @param followsOtherRecords a partition earlier in the request got records, which may have filled the answer
     */
    record Fetched(MirrorFetchResult result, boolean followsOtherRecords) implements MirrorPartitionEvent {}

    /** An append is committed. */
    record Appended(long nextOffset) implements MirrorPartitionEvent {}

    /** An append has failed; a part of it may be in the log. */
    record AppendRefused(String reason) implements MirrorPartitionEvent {}

    /** The source has no leader, or another one. */
    record Interrupted(String reason) implements MirrorPartitionEvent {}

    /** The source's cluster or topic is not the one that has been copied. */
    record Replaced(String reason) implements MirrorPartitionEvent {}

    /** The metadata want the partition to be copied, or no longer. A failed copy starts again only after a stop. */
    record Wanted(boolean isWanted) implements MirrorPartitionEvent {}
}
