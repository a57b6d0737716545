package io.lograft.broker.fuzz;

import io.lograft.broker.service.LogDirectoryAdminOperations;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Two directories; each move succeeds or fails at once, and one to a place without a name finds the broker stopping. */
public final class FuzzedDirectories implements LogDirectoryAdminOperations {
    private final List<Move> moves = new ArrayList<>();

    @Override
    public CompletableFuture<List<Directory>> directories() {
        if (moves.size() > 2) {
            return CompletableFuture.failedFuture(new IllegalStateException("the broker stops"));
        }
        return CompletableFuture.completedFuture(List.of(
                new Directory(
                        "/a", "id-a", State.ONLINE, Map.of(new PartitionId(FuzzedBroker.TOPIC, 0), 1L), -1, -1, 0),
                new Directory("/b", "", State.OFFLINE, Map.of(), 5, 7, 0)));
    }

    @Override
    public List<Move> moves() {
        return moves;
    }

    @Override
    public CompletableFuture<MetadataCommandReply> move(TopicPartition partition, String directory) {
        if (directory.isEmpty()) {
            return CompletableFuture.failedFuture(new IllegalStateException(partition + " cannot move now"));
        }
        MetadataCommandReply reply = partition.topic().equals("orders")
                ? MetadataCommandReply.OK
                : MetadataCommandReply.refused(
                        ErrorCode.UNKNOWN_TOPIC, "no topic has the name '" + partition.topic() + "'");
        boolean isDone = reply.isOk();
        moves.add(new Move(
                partition,
                "/a",
                directory,
                isDone ? MoveState.DONE : MoveState.FAILED,
                1,
                2,
                isDone ? Optional.empty() : Optional.of(reply)));
        return CompletableFuture.completedFuture(reply);
    }
}
