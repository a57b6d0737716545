package io.lograft.broker.cluster;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.ClusterImage;
import java.util.concurrent.CompletableFuture;

/** The broker's session, as far as its log directories need it. Safe for use by several threads. */
public interface ControllerLink {
    ClusterImage image();

    /** The broker's last registration. */
    BrokerRef registration();

    /** The reply comes once {@link #image} has the change. */
    CompletableFuture<CommandReply> submit(MetadataCommand command);

    /** Registers under a new epoch, and has the former registration fenced in the same step. */
    void registerAgain(String reason);
}
