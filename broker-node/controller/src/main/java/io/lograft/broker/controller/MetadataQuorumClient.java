package io.lograft.broker.controller;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import java.util.concurrent.CompletableFuture;

/** Appends the controller's commands to the metadata quorum's log. */
@FunctionalInterface
public interface MetadataQuorumClient {
    /** Submits a command, and completes with the quorum's reply to it. */
    CompletableFuture<MetadataCommandReply> submit(MetadataCommand command);
}
