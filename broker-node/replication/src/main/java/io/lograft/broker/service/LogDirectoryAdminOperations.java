package io.lograft.broker.service;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Admin operations on this broker's log directories: describing them, and moving replicas between them. Thread-safe and
 * non-blocking.
 */
public interface LogDirectoryAdminOperations {

    /** The state of a log directory. */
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

    /** A replica's move from one log directory to another. */
    record Move(
            TopicPartition partition,
            String from,
            String to,
            MoveState state,
            long copiedBytes,
            long totalBytes,
            Optional<MetadataCommandReply> failure) {}

    /** Describes all configured log directories. */
    CompletableFuture<List<Directory>> directories();

    /** The running moves and the latest finished ones. */
    List<Move> moves();

    /** Starts a move, or refuses an invalid one. */
    CompletableFuture<MetadataCommandReply> move(TopicPartition partition, String directory);
}
