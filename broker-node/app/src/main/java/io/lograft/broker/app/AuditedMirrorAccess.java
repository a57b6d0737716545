package io.lograft.broker.app;

import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.Identity;
import io.lograft.broker.mirror.runtime.LocalAccess;
import io.lograft.broker.service.AccessChanges;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MirrorChange;
import java.util.concurrent.CompletableFuture;

/**
 * Applies the ACL and user changes that a mirror copies from its source, and writes them to the audit log with "mirror
 * NAME" as the user.
 */
record AuditedMirrorAccess(Gatekeeper gatekeeper, AccessChanges changes) implements LocalAccess {
    @Override
    public boolean isSuperUser(String user) {
        return gatekeeper.rights().isSuperUser(new Identity(user, Identity.Proof.CERTIFICATE, ""));
    }

    @Override
    public CompletableFuture<CommandReply> submit(MirrorChange.CopyAccess copy) {
        Identity mirror = new Identity("mirror " + copy.mirror(), Identity.Proof.BROKER, "");
        return changes.submitAudited(gatekeeper, mirror, copy.change(), new MetadataCommand.AlterMirror(copy));
    }
}
