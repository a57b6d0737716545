package io.lograft.broker.mirror;

import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;

/** Builds and reads the status of a mirrored partition. Its states are those that {@code mirror.proto} lists. Pure. */
public final class MirrorCopies {
    public static final String MIRRORING = "mirroring";
    public static final String WAITING = "waiting";

    /** Nothing is appended, and all that was appended is committed. */
    public static final String STOPPED = "stopped";

    public static final String FAILED = "failed";
    public static final String UNKNOWN = "unknown";

    private MirrorCopies() {}

    /** Begins a status whose numbers are not known. */
    public static CopyStatus.Builder status(TopicPartition partition, String state) {
        return CopyStatus.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setState(state)
                .setEndOffset(-1)
                .setSourceEndOffset(-1)
                .setLagMs(-1);
    }

    public static TopicPartition partition(CopyStatus copy) {
        return new TopicPartition(copy.getTopic(), copy.getPartition());
    }

    /** Returns the partition with its state and its note, as part of a sentence. */
    static String described(CopyStatus copy) {
        return withNote(copy, partition(copy) + " is " + copy.getState());
    }

    static String withNote(CopyStatus copy, String text) {
        return copy.getNote().isEmpty() ? text : text + ": " + copy.getNote();
    }
}
