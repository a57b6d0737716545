package io.lograft.broker.mirror.runtime;

import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MirrorChange;
import java.util.concurrent.CompletableFuture;

/** The security of a mirror's own cluster. Safe for use by several threads. */
public interface LocalAccess {
    boolean isSuperUser(String user);

    /** Writes the change to the audit log, and takes it to the controller. */
    CompletableFuture<CommandReply> submit(MirrorChange.CopyAccess copy);
}
