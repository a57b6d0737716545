package io.lograft.metadata.codec;

import static io.lograft.metadata.codec.MetadataFieldCodec.brokerRef;
import static io.lograft.metadata.codec.MetadataFieldCodec.topicId;

import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.StoredCommand;

/** Converts the metadata commands about log directories to and from protobuf. Stateless and thread-safe. */
final class LogDirectoryCommandCodec {
    private LogDirectoryCommandCodec() {}

    static StoredCommand.ReportDirectories toProto(MetadataCommand.ReportDirectories report) {
        return StoredCommand.ReportDirectories.newBuilder()
                .setBroker(brokerRef(report.broker()))
                .addAllFailed(MetadataFieldCodec.directoryBytes(report.failed()))
                .addAllFull(MetadataFieldCodec.directoryBytes(report.full()))
                .build();
    }

    static MetadataCommand.ReportDirectories fromProto(StoredCommand.ReportDirectories stored) {
        return new MetadataCommand.ReportDirectories(
                brokerRef(stored.getBroker()),
                MetadataFieldCodec.directoryIds(stored.getFailedList()),
                MetadataFieldCodec.directoryIds(stored.getFullList()));
    }

    static StoredCommand.AssignDirectories toProto(MetadataCommand.AssignDirectories assign) {
        StoredCommand.AssignDirectories.Builder stored =
                StoredCommand.AssignDirectories.newBuilder().setBroker(brokerRef(assign.broker()));
        for (DirectoryAssignment assignment : assign.assignments()) {
            stored.addAssignmentsBuilder()
                    .setTopicId(MetadataFieldCodec.bytes(assignment.partition().topic()))
                    .setPartition(assignment.partition().partition())
                    .setDirectory(MetadataFieldCodec.bytes(assignment.directory()));
        }
        return stored.build();
    }

    static MetadataCommand.AssignDirectories fromProto(StoredCommand.AssignDirectories stored) {
        return new MetadataCommand.AssignDirectories(
                brokerRef(stored.getBroker()),
                stored.getAssignmentsList().stream()
                        .map(LogDirectoryCommandCodec::assignment)
                        .toList());
    }

    private static DirectoryAssignment assignment(StoredCommand.AssignDirectories.Assignment stored) {
        MetadataFieldCodec.requireKnown("command ASSIGN_DIRECTORIES", stored);
        return new DirectoryAssignment(
                new PartitionId(topicId(stored.getTopicId()), stored.getPartition()),
                MetadataFieldCodec.directoryId(stored.getDirectory()));
    }
}
