package io.lograft.broker.service;

import io.lograft.metadata.command.CommandReply;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The log directories of this broker. Any thread; nothing blocks. */
public interface DirectoryOperations {

    /** How a directory is. */
    enum State {
        ONLINE,
        FULL,
        OFFLINE
    }

    /**
     * A directory.
     *
     * @param id empty where it could not be read
     * @param replicaBytes the size of each replica in it
     * @param usableBytes of its disk, -1 where not known
     * @param reservedBytes of its disk that are neither used nor usable
     */
    record Directory(
            String path,
            String id,
            State state,
            Map<PartitionId, Long> replicaBytes,
            long usableBytes,
            long totalBytes,
            long reservedBytes) {
        /** On a disk of which all is used or usable. */
        public Directory(
                String path,
                String id,
                State state,
                Map<PartitionId, Long> replicaBytes,
                long usableBytes,
                long totalBytes) {
            this(path, id, state, replicaBytes, usableBytes, totalBytes, 0);
        }

        /** Bytes of all replicas in it. */
        public long sizeBytes() {
            return replicaBytes.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /** How far a move is. */
    enum MoveState {
        WAITING,
        COPYING,
        DONE,
        FAILED
    }

    /** A replica on its way from one directory to another. */
    record Move(
            TopicPartition partition,
            String from,
            String to,
            MoveState state,
            long copiedBytes,
            long totalBytes,
            Optional<CommandReply> failure) {}

    /** All that are configured. */
    CompletableFuture<List<Directory>> directories();

    /** The running moves and the latest finished ones. */
    List<Move> moves();

    /** Begins a move; refused where it makes no sense. */
    CompletableFuture<CommandReply> move(TopicPartition partition, String directory);
}
