package io.lograft.broker.service;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import java.util.concurrent.CompletableFuture;

/** Submits metadata commands to the controller. Thread-safe. */
public interface MetadataCommandSubmitter {

    /**
     * Hands a command to the controller. Completes once the change is committed and this broker has applied it; never
     * exceptionally: a command that the controller did not carry out is a refusal in the reply.
     */
    CompletableFuture<MetadataCommandReply> submit(MetadataCommand command);

    /**
     * Returns a submitter that sends commands through {@code other} instead. A submitter that checks commands keeps
     * doing so.
     */
    default MetadataCommandSubmitter redirectedTo(MetadataCommandSubmitter other) {
        return other;
    }
}
