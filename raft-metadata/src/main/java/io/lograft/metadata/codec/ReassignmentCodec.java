package io.lograft.metadata.codec;

import static io.lograft.metadata.codec.MetadataFieldCodec.topicId;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.command.Reassignment;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.StoredCommand;
import io.lograft.proto.v1.StoredRecord;

/** Converts partition reassignments to and from their protobuf form in the metadata log. Stateless and thread-safe. */
final class ReassignmentCodec {
    private ReassignmentCodec() {}

    static StoredCommand.ReassignPartitions toProto(MetadataCommand.ReassignPartitions reassign) {
        StoredCommand.ReassignPartitions.Builder stored = StoredCommand.ReassignPartitions.newBuilder()
                .setThrottleBytesPerSecond(reassign.throttleBytesPerSecond())
                .setValidateOnly(reassign.validateOnly());
        for (PartitionTarget target : reassign.targets()) {
            stored.addTargetsBuilder()
                    .setTopicId(MetadataFieldCodec.bytes(target.partition().topic()))
                    .setPartition(target.partition().partition())
                    .addAllReplicas(MetadataFieldCodec.idNumbers(target.replicas()));
        }
        return stored.build();
    }

    static MetadataCommand.ReassignPartitions fromProto(StoredCommand.ReassignPartitions stored) {
        return new MetadataCommand.ReassignPartitions(
                stored.getTargetsList().stream().map(ReassignmentCodec::target).toList(),
                stored.getThrottleBytesPerSecond(),
                stored.getValidateOnly());
    }

    private static PartitionTarget target(StoredCommand.ReassignPartitions.Target stored) {
        MetadataFieldCodec.requireKnown("command REASSIGN_PARTITIONS", stored);
        return new PartitionTarget(
                new PartitionId(topicId(stored.getTopicId()), stored.getPartition()),
                MetadataFieldCodec.brokerIds(stored.getReplicasList()));
    }

    static StoredRecord.Reassignment toProto(Reassignment reassignment) {
        return StoredRecord.Reassignment.newBuilder()
                .addAllTarget(MetadataFieldCodec.idNumbers(reassignment.target()))
                .addAllAdded(MetadataFieldCodec.idNumbers(reassignment.added()))
                .setThrottleBytesPerSecond(reassignment.throttleBytesPerSecond())
                .setReason(HealingMetadataCodec.toProto(reassignment.reason()))
                .build();
    }

    static Reassignment fromProto(StoredRecord.Reassignment stored) {
        MetadataFieldCodec.requireKnown("record PARTITION", stored);
        return new Reassignment(
                MetadataFieldCodec.brokerIds(stored.getTargetList()),
                MetadataFieldCodec.brokerIds(stored.getAddedList()),
                stored.getThrottleBytesPerSecond(),
                HealingMetadataCodec.fromProto(stored.getReason()));
    }
}
