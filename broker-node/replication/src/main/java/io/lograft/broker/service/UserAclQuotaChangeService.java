package io.lograft.broker.service;

import io.lograft.access.AccessEntry;
import io.lograft.access.BlockedUser;
import io.lograft.access.Quota;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.access.AuditLogger;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.SecurityMode;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes users, ACLs and quotas for authorized callers of any protocol, and writes the changes to the audit log.
 * Thread-safe.
 */
public record UserAclQuotaChangeService(MetadataCommandSubmitter controller) {
    /** The failure returned in an open cluster, where users and ACLs would have no effect. */
    public static final Failure DISABLED = new Failure(
            ErrorCode.SECURITY_DISABLED,
            "this broker is open to all, so users and ACLs would have no effect; run \"lograft security init\" and set security.dir first");

    /** Makes a client's change, unless one of its new entries would not be enforced. */
    public CompletableFuture<MetadataCommandReply> alter(
            Caller caller, List<? extends AccessEntry> put, List<? extends AccessEntry> remove) {
        return refusalToAdd(caller, put)
                .map(UserAclQuotaChangeService::refused)
                .orElseGet(() -> copy(caller, put, remove));
    }

    /** Why {@link #alter} would refuse these entries. */
    public static Optional<Failure> refusalToAdd(Caller caller, List<? extends AccessEntry> put) {
        return refusal(caller, put, List.of())
                .or(() -> put.stream()
                        .flatMap(entry -> AccessEntryValidator.refusal(entry).stream())
                        .findFirst());
    }

    /**
     * Makes a change that comes from a backup or from a mirror's source. An entry that can never match is stored and
     * later reported, because the operator cannot take it out of a backup.
     */
    public CompletableFuture<MetadataCommandReply> copy(
            Caller caller, List<? extends AccessEntry> put, List<? extends AccessEntry> remove) {
        Optional<Failure> refusal = refusal(caller, put, remove);
        if (refusal.isPresent()) {
            return refused(refusal.get());
        }
        MetadataCommand.AlterAccess change = new MetadataCommand.AlterAccess(
                List.copyOf(put),
                Stream.<AccessEntry>concat(
                                remove.stream(),
                                outdatedBy(put, caller.authorizer().acls()))
                        .distinct()
                        .toList());
        return submitAudited(caller.authorizer(), caller.identity(), change, change);
    }

    /** Submits a command that makes this change, and writes each entry to the audit log. */
    public CompletableFuture<MetadataCommandReply> submitAudited(
            BrokerAuthorizer authorizer,
            CallerIdentity who,
            MetadataCommand.AlterAccess change,
            MetadataCommand command) {
        AuditLogger audit = authorizer.audit();
        // A broker may crash between the commit and the reply, so the request is logged before it is submitted.
        audit(audit, who, change, "requested");
        return audit.whenWritten()
                .thenCompose(written -> controller.submit(command))
                .thenApply(reply -> {
                    // Failures are logged too, because a change whose reply was lost may have been applied.
                    audit(
                            audit,
                            who,
                            change,
                            reply.isOk() ? "done" : reply.error().name());
                    return reply;
                });
    }

    /**
     * Returns the password hashes that a change makes obsolete. Lograft's tools store one password's hash for each
     * mechanism. If Kafka's tool replaces only one, the others must be removed, or the old password would still
     * authenticate.
     */
    private static Stream<StoredPassword> outdatedBy(List<? extends AccessEntry> put, AclEvaluator acls) {
        Set<String> replaced = put.stream().map(AccessEntry::key).collect(Collectors.toSet());
        return put.stream()
                .filter(StoredPassword.class::isInstance)
                .map(entry -> acls.passwords(((StoredPassword) entry).user()))
                .filter(StoredPassword::areOfOnePassword)
                .flatMap(List::stream)
                .filter(former -> !replaced.contains(former.key()));
    }

    private static CompletableFuture<MetadataCommandReply> refused(Failure why) {
        return CompletableFuture.completedFuture(MetadataCommandReply.refused(why.code(), why.message()));
    }

    private static void audit(
            AuditLogger audit, CallerIdentity who, MetadataCommand.AlterAccess change, String outcome) {
        for (AccessEntry entry : change.remove()) {
            audit.write(AuditLogger.Event.ACCESS_CHANGED, who, "removed", entry.toString(), "outcome", outcome);
        }
        for (AccessEntry entry : change.put()) {
            audit.write(AuditLogger.Event.ACCESS_CHANGED, who, "added", entry.toString(), "outcome", outcome);
        }
    }

    private static Optional<Failure> refusal(
            Caller caller, List<? extends AccessEntry> put, List<? extends AccessEntry> remove) {
        if (Stream.concat(put.stream(), remove.stream()).allMatch(Quota.class::isInstance)) {
            return Optional.empty();
        }
        boolean isOwnBlock = put.stream()
                .anyMatch(entry -> entry instanceof BlockedUser block
                        && block.user().equals(caller.identity().name()));
        return refusalOf(caller)
                .or(() -> isOwnBlock
                        ? Optional.of(new Failure(
                                ErrorCode.UNSAFE_CHANGE, "you cannot block yourself; ask another administrator"))
                        : Optional.empty());
    }

    /** Returns the reason, if any, why this caller cannot change users or ACLs regardless of permissions. */
    public static Optional<Failure> refusalOf(Caller caller) {
        if (caller.authorizer().mode() == SecurityMode.OPEN) {
            return Optional.of(DISABLED);
        }
        if (caller.identity().isAnonymous()) {
            return Optional.of(Failure.unauthenticated(
                    "users and ACLs can be changed only over TLS, by a user who has signed in"));
        }
        return Optional.empty();
    }
}
