package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.access.AccessEntry;
import io.lograft.access.BlockedUser;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorAclChangePlanner;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirroredAcls;
import io.lograft.broker.mirror.PromotedTopicAcls;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.MirrorsImage;
import io.lograft.model.Amount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Copies changes to ACLs and users from a mirror's source cluster to this cluster. Immutable, and for tasks.
 *
 * @param entries the source's ACLs and users that are to be copied
 * @param notes messages that explain what is not copied
 * @param refusal why it is unsafe to copy all of the entries; empty if it is safe
 */
record MirrorAclSync(
        MirrorContext context,
        Mirror mirror,
        FollowedAccess.Scope scope,
        List<AccessEntry> entries,
        List<String> notes,
        Optional<RequestFailedException> refusal) {
    /** Reads and applies what the mirror follows, which may be nothing. */
    static void follow(MirrorContext context, Mirror mirror, MirrorLoop loop) {
        MirrorsImage mirrors = context.image().mirrors();
        FollowedAccess.Scope scope = mirrors.progress(mirror.name()).access().scope();
        boolean isReplaced = !mirrors.named(mirror.name()).map(Mirror::source).equals(Optional.of(mirror.source()));
        if (!isReplaced && scope != FollowedAccess.Scope.NONE) {
            fetch(context, mirror, loop.source(), scope).applyOrRestrict();
        }
    }

    /** Changes nothing yet, and throws if the entries cannot be copied safely. */
    static MirrorAclSync read(
            MirrorContext context, Mirror mirror, SourceClusterClient source, FollowedAccess.Scope scope) {
        MirrorAclSync sync = fetch(context, mirror, source, scope);
        sync.requireSafe();
        return sync;
    }

    private static MirrorAclSync fetch(
            MirrorContext context, Mirror mirror, SourceClusterClient source, FollowedAccess.Scope scope) {
        int broker = await(source.view(List.of())).checkedFor(mirror).anyBroker();
        return switch (scope) {
            case NONE -> new MirrorAclSync(context, mirror, scope, List.of(), List.of(), Optional.empty());
            case ACLS -> ofAcls(context, mirror, await(source.acls(broker)));
            case USERS -> ofUsers(context, mirror, await(source.users(broker)));
        };
    }

    private static MirrorAclSync ofAcls(MirrorContext context, Mirror mirror, SourceClusterClient.Acls all) {
        if (!all.areEnforced()) {
            throw MirrorFailures.ofSource(
                    "the source refuses the list of ACLs with SECURITY_DISABLED, because it has no authorizer");
        }
        ClusterImage image = context.image();
        FollowedAccess.Scope scope = FollowedAccess.Scope.ACLS;
        FollowedAccess followed =
                image.mirrors().progress(mirror.name()).access().withScope(scope);
        // A denial that the operator has removed here is not copied again, so it cannot be a reason to refuse.
        List<AccessEntry> known = new ArrayList<>(image.access().values());
        all.rules().stream()
                .filter(rule -> MirrorAclChangePlanner.wasCopied(rule, followed))
                .forEach(known::add);
        try {
            MirroredAcls acls = MirroredAcls.of(all, known);
            return new MirrorAclSync(context, mirror, scope, List.copyOf(acls.rules()), acls.notes(), Optional.empty());
        } catch (RequestFailedException unsafe) {
            List<AccessEntry> rules = List.copyOf(
                    all.rules().stream().filter(MirroredAcls::isCopied).toList());
            return new MirrorAclSync(context, mirror, scope, rules, List.of(), Optional.of(unsafe));
        }
    }

    /** The source must not be able to lock out the operator who has to fail over. */
    private static MirrorAclSync ofUsers(MirrorContext context, Mirror mirror, List<AccessEntry> all) {
        Map<Boolean, List<AccessEntry>> bySuperUser = all.stream()
                .collect(Collectors.partitioningBy(entry -> switch (entry) {
                    case StoredPassword password -> context.access().isSuperUser(password.user());
                    case BlockedUser(String user) -> context.access().isSuperUser(user);
                    default -> false;
                }));
        List<String> notes = bySuperUser.get(true).isEmpty()
                ? List.of()
                : List.of("these are not copied, because they concern super users of this cluster: "
                        + Amount.some(bySuperUser.get(true)));
        return new MirrorAclSync(
                context, mirror, FollowedAccess.Scope.USERS, bySuperUser.get(false), notes, Optional.empty());
    }

    List<MirrorChange.CopyAccess> changes() {
        ClusterImage image = context.image();
        PromotedTopicAcls promoted = PromotedTopicAcls.of(image, mirror.name());
        return stamped(
                promoted,
                MirrorAclChangePlanner.changes(
                        mirror.name(), followed(image), entries, image.access().values(), promoted));
    }

    /**
     * Applies all changes, or on failure at least the restrictions. One entry that cannot be copied must not preserve
     * permissions that the source has revoked.
     */
    private void applyOrRestrict() {
        try {
            requireSafe();
            changes()
                    .forEach(change ->
                            MirrorFailures.check(await(context.access().submit(change))));
        } catch (RuntimeException failure) {
            for (MirrorChange.CopyAccess restriction : restrictions()) {
                MetadataCommandReply reply = await(context.access().submit(restriction));
                if (!reply.isOk()) {
                    failure.addSuppressed(MirrorFailures.of(reply));
                }
            }
            throw failure;
        }
    }

    private void requireSafe() {
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    private List<MirrorChange.CopyAccess> restrictions() {
        ClusterImage image = context.image();
        PromotedTopicAcls promoted = PromotedTopicAcls.of(image, mirror.name());
        return stamped(
                promoted,
                MirrorAclChangePlanner.restrictions(
                        mirror.name(), followed(image), entries, image.access().values(), promoted));
    }

    private FollowedAccess followed(ClusterImage image) {
        return image.mirrors().progress(mirror.name()).access().withScope(scope);
    }

    private List<MirrorChange.CopyAccess> stamped(PromotedTopicAcls promoted, List<MirrorChange.CopyAccess> changes) {
        return changes.stream()
                .map(change -> change.plannedAt(
                        context.clock().wallMs(), promoted.promoted().size()))
                .toList();
    }
}
