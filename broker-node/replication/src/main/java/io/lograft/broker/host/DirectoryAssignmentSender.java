package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends the controller this broker's choice of log directory for each replica, and tracks the requests that may still
 * take effect. While one is pending, no other directory may be requested for that replica. Otherwise the older request
 * could be applied last, and assign a directory that does not hold the replica's records. Owned by: metadata loop.
 */
final class DirectoryAssignmentSender {
    /** How long a request with an unknown outcome stays pending. This is many times its timeout. */
    static final long UNKNOWN_OUTCOME_EXPIRY_MS = 300_000;

    private final LogDirectoryControllerLink controller;
    private final EventLoop loop;
    private final Map<PartitionId, List<DirectoryId>> open = new HashMap<>();

    DirectoryAssignmentSender(LogDirectoryControllerLink controller, EventLoop loop) {
        this.controller = controller;
        this.loop = loop;
    }

    /** Returns the directory of the pending request, if any. No other directory may be requested meanwhile. */
    Optional<DirectoryId> pending(PartitionId id) {
        return Optional.ofNullable(open.get(id)).map(List::getLast);
    }

    /** Returns the directory assigned in the metadata, or empty if this broker has no such replica. */
    Optional<DirectoryId> assigned(PartitionId id) {
        return controller
                .image()
                .hostedPartition(id)
                .flatMap(
                        partition -> partition.replica(controller.registration().id()))
                .map(ReplicaAssignment::directory);
    }

    MetadataCommand command(List<DirectoryAssignment> assignments) {
        return new MetadataCommand.AssignDirectories(controller.registration(), assignments);
    }

    /** Submits assignments, which must fit into one command. The callback runs on the loop. */
    void submit(List<DirectoryAssignment> assignments, Consumer<MetadataCommandReply> replied) {
        assignments.forEach(each -> open.computeIfAbsent(each.partition(), first -> new ArrayList<>())
                .add(each.directory()));
        controller
                .submit(command(assignments))
                .thenAccept(reply -> loop.execute(() -> {
                    if (reply.error() == ErrorCode.OUTCOME_UNKNOWN) {
                        loop.schedule(UNKNOWN_OUTCOME_EXPIRY_MS, () -> assignments.forEach(this::close));
                    } else {
                        assignments.forEach(this::close);
                    }
                    replied.accept(reply);
                }));
    }

    private void close(DirectoryAssignment assignment) {
        open.get(assignment.partition()).remove(assignment.directory());
        open.remove(assignment.partition(), List.of());
    }
}
