package io.lograft.broker.service;

import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import java.util.concurrent.CompletableFuture;

/** The way to the controller. Safe for use by several threads. */
public interface CommandSubmitter {

    /**
     * Hands a command to the controller. Completes once the change is committed and this broker has applied it; never
     * exceptionally: a command that the controller did not carry out is a refusal in the reply.
     */
    CompletableFuture<CommandReply> submit(MetadataCommand command);

    /** The way for commands that go through another submitter instead. A submitter that checks them goes on doing so. */
    default CommandSubmitter redirectedTo(CommandSubmitter other) {
        return other;
    }
}
