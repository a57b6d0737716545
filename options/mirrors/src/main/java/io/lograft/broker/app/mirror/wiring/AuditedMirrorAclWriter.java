package io.lograft.broker.app.mirror.wiring;

import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.mirror.runtime.MirrorTargetAccessControl;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MirrorChange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Applies the ACL and user changes that a mirror copies from its source, and writes them to the audit log with "mirror
 * NAME" as the user.
 */
record AuditedMirrorAclWriter(BrokerAuthorizer authorizer, UserAclQuotaChangeService changes)
        implements MirrorTargetAccessControl {
    @Override
    public boolean isSuperUser(String user) {
        return authorizer.acls().isSuperUser(CallerIdentity.withoutExpiry(user, CallerIdentity.Proof.CERTIFICATE, ""));
    }

    @Override
    public Optional<AclEvaluator> enforced() {
        return authorizer.isEnforcing() ? Optional.of(authorizer.acls()) : Optional.empty();
    }

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MirrorChange.CopyAccess copy) {
        CallerIdentity mirror =
                CallerIdentity.withoutExpiry("mirror " + copy.mirror(), CallerIdentity.Proof.BROKER, "");
        return changes.submitAudited(authorizer, mirror, copy.change(), new MetadataCommand.AlterMirror(copy));
    }
}
