package io.lograft.broker.host;

import io.lograft.broker.cluster.ControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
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
 * Asks the controller to name replicas' directories, and remembers the requests that may still be carried out. While there
 * is one for a replica, no other directory may be asked for: the late request would take the replica away from its
 * records. Owned by: metadata loop.
 */
final class DirectoryRequests {
    /** A request without an answer counts for so long, many times its deadline. */
    static final long UNANSWERED_MS = 300_000;

    private final ControllerLink controller;
    private final EventLoop loop;
    private final Map<PartitionId, List<DirectoryId>> open = new HashMap<>();

    DirectoryRequests(ControllerLink controller, EventLoop loop) {
        this.controller = controller;
        this.loop = loop;
    }

    /** The only directory that may be asked for now; empty where any may. */
    Optional<DirectoryId> pending(PartitionId id) {
        return Optional.ofNullable(open.get(id)).map(List::getLast);
    }

    /** The directory that the metadata name; empty where this broker has no such replica. */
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

    /** The assignments have to fit one command. The reply comes on the loop. */
    void submit(List<DirectoryAssignment> assignments, Consumer<CommandReply> replied) {
        assignments.forEach(each -> open.computeIfAbsent(each.partition(), first -> new ArrayList<>())
                .add(each.directory()));
        controller
                .submit(command(assignments))
                .thenAccept(reply -> loop.execute(() -> {
                    if (reply.error() == ErrorCode.OUTCOME_UNKNOWN) {
                        loop.schedule(UNANSWERED_MS, () -> assignments.forEach(this::close));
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
