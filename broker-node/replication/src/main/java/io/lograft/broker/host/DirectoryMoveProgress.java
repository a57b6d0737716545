package io.lograft.broker.host;

import io.lograft.broker.service.LogDirectoryAdminOperations;
import io.lograft.broker.service.LogDirectoryAdminOperations.MoveState;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.TopicPartition;
import java.util.Optional;

/** The progress of one replica's move between log directories. Written by the move's thread, read by any. */
final class DirectoryMoveProgress {
    private final TopicPartition partition;
    private final String from;
    private final String to;
    private volatile MoveState state = MoveState.WAITING;
    private volatile long copiedBytes;
    private volatile long totalBytes;
    private volatile MetadataCommandReply failure;

    DirectoryMoveProgress(TopicPartition partition, String from, String to) {
        this.partition = partition;
        this.from = from;
        this.to = to;
    }

    void copying(long total) {
        totalBytes = total;
        state = MoveState.COPYING;
    }

    void copied(long bytes) {
        copiedBytes = bytes;
    }

    void ended(MetadataCommandReply reply) {
        failure = reply.isOk() ? null : reply;
        state = reply.isOk() ? MoveState.DONE : MoveState.FAILED;
    }

    LogDirectoryAdminOperations.Move snapshot() {
        return new LogDirectoryAdminOperations.Move(
                partition, from, to, state, copiedBytes, totalBytes, Optional.ofNullable(failure));
    }
}
