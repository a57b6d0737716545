package io.lograft.broker.cluster;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import java.util.concurrent.CompletableFuture;

/**
 * Lets the code that manages log directories read the cluster metadata, submit commands to the controller, and register
 * the broker again. It is a narrow view of the broker's session with the controller. Thread-safe.
 */
public interface LogDirectoryControllerLink {
    ClusterImage image();

    /** The broker's last registration. */
    BrokerRef registration();

    /** Returns the highest index of the metadata that, by the controller's account, an earlier process can have had. */
    long maxIndexAtStart();

    /** Submits a command, and completes once {@link #image} contains the change. */
    CompletableFuture<MetadataCommandReply> submit(MetadataCommand command);

    /** Registers under a new epoch, and has the former registration fenced in the same step. */
    void registerAgain(String reason);
}
