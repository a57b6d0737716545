package io.lograft.broker.controller;

import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import java.util.concurrent.CompletableFuture;

/** Appends the controller's commands to the metadata quorum's log. */
@FunctionalInterface
public interface MetadataQuorumClient {
    /** Submits a command, and completes with the quorum's reply to it. */
    CompletableFuture<CommandReply> submit(MetadataCommand command);
}
