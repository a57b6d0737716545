package io.lograft.broker.mirror;

import io.lograft.model.TopicPartition;

/**
 * The state and lag of one mirrored partition, as its leader reports them.
 *
 * @param state one of this record's string constants, as {@code mirror.proto} lists them
 * @param endOffset the offset after the committed records; -1 if it is not known
 * @param sourceEndOffset the source partition's end offset in its last response, or -1
 * @param completeFromOffset see {@link MirrorPartitionCore#completeFromOffset}
 */
public record MirrorPartitionReport(
        TopicPartition partition,
        String state,
        long endOffset,
        long sourceEndOffset,
        long lagMs,
        String note,
        long completeFromOffset) {
    public static final String MIRRORING = "mirroring";
    public static final String WAITING = "waiting";

    /** Nothing is appended, and all that was appended is committed. */
    public static final String STOPPED = "stopped";

    public static final String FAILED = "failed";
    public static final String UNKNOWN = "unknown";

    /** The partition with its state and its note, as part of a sentence. */
    String described() {
        return withNote(partition + " is " + state);
    }

    String withNote(String text) {
        return note.isEmpty() ? text : text + ": " + note;
    }
}
