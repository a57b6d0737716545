package io.lograft.broker.mirror.runtime;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MirrorChange;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a mirror check for super users and change ACLs and users in its target cluster, which is this one. Thread-safe.
 */
public interface MirrorTargetAccessControl {
    boolean isSuperUser(String user);

    /** Writes the change to the audit log, and takes it to the controller. */
    CompletableFuture<MetadataCommandReply> submit(MirrorChange.CopyAccess copy);
}
