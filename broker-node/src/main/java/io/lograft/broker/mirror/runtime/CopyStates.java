package io.lograft.broker.mirror.runtime;

import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;

/** The words for the state of a partition's copy, as {@code mirror.proto} lists them. */
final class CopyStates {
    static final String MIRRORING = "mirroring";
    static final String WAITING = "waiting";

    /** Nothing is appended, and all that was appended is committed. */
    static final String STOPPED = "stopped";

    static final String FAILED = "failed";
    static final String UNKNOWN = "unknown";

    private CopyStates() {}

    /** A status whose numbers are not known. */
    static CopyStatus.Builder status(TopicPartition partition, String state) {
        return CopyStatus.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setState(state)
                .setEndOffset(-1)
                .setSourceEndOffset(-1)
                .setLagMs(-1);
    }

    static TopicPartition partition(CopyStatus status) {
        return new TopicPartition(status.getTopic(), status.getPartition());
    }
}
