package io.lograft.broker.mirror.runtime;

import io.lograft.broker.mirror.MirrorPartitionReport;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;

/** Builds and reads the protobuf status message of a mirrored partition. */
final class MirrorPartitionStatusProtos {
    private MirrorPartitionStatusProtos() {}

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

    static MirrorPartitionReport report(CopyStatus copy) {
        return new MirrorPartitionReport(
                partition(copy),
                copy.getState(),
                copy.getEndOffset(),
                copy.getSourceEndOffset(),
                copy.getLagMs(),
                copy.getNote(),
                copy.getCompleteFromOffset());
    }
}
