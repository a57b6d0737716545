package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.AclEvaluator;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MirrorChange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Gives a mirror access to the security settings of this cluster, into which it copies. The mirror can check whether a
 * user is a super user, and change ACLs and users. Thread-safe.
 */
public interface MirrorTargetAccessControl {
    boolean isSuperUser(String user);

    /** Returns this cluster's ACLs and users, or nothing if it is open to all. */
    Optional<AclEvaluator> enforced();

    /** Writes the change to the audit log, and takes it to the controller. */
    CompletableFuture<MetadataCommandReply> submit(MirrorChange.CopyAccess copy);
}
