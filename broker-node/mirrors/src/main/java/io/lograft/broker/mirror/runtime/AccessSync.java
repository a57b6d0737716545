package io.lograft.broker.mirror.runtime;

import io.lograft.access.AccessEntry;
import io.lograft.access.BlockedUser;
import io.lograft.access.StoredPassword;
import io.lograft.broker.mirror.AccessMerge;
import io.lograft.broker.mirror.CopiedAcls;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.MirrorsImage;
import io.lograft.model.Amount;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Brings the changes of a source's ACLs and users here. Immutable.
 *
 * @param entries those of the source that are copied
 * @param notes sentences about what is left out
 */
record AccessSync(
        MirrorContext context,
        Mirror mirror,
        FollowedAccess.Scope scope,
        List<AccessEntry> entries,
        List<String> notes) {
    /** Reads and applies what the mirror follows, which may be nothing. */
    static CompletableFuture<Void> follow(MirrorContext context, Mirror mirror, MirrorLoop loop) {
        MirrorsImage mirrors = context.image().mirrors();
        FollowedAccess.Scope scope = mirrors.progress(mirror.name()).access().scope();
        boolean isReplaced = !mirrors.named(mirror.name()).map(Mirror::source).equals(Optional.of(mirror.source()));
        return isReplaced || scope == FollowedAccess.Scope.NONE
                ? CompletableFuture.completedFuture(null)
                : read(context, mirror, loop.source(), scope).thenCompose(AccessSync::apply);
    }

    /** Changes nothing yet. */
    static CompletableFuture<AccessSync> read(
            MirrorContext context, Mirror mirror, SourceCluster source, FollowedAccess.Scope scope) {
        return source.view(List.of())
                .thenApply(view -> view.checkedFor(mirror).anyBroker())
                .thenCompose(broker -> switch (scope) {
                    case NONE ->
                        CompletableFuture.completedFuture(new AccessSync(context, mirror, scope, List.of(), List.of()));
                    case ACLS -> source.acls(broker).thenApply(acls -> ofAcls(context, mirror, acls));
                    case USERS -> source.users(broker).thenApply(all -> ofUsers(context, mirror, all));
                });
    }

    private static AccessSync ofAcls(MirrorContext context, Mirror mirror, SourceCluster.Acls all) {
        CopiedAcls acls = CopiedAcls.of(all, context.image().access().values());
        return new AccessSync(context, mirror, FollowedAccess.Scope.ACLS, List.copyOf(acls.rules()), acls.notes());
    }

    /** The source must not be able to lock out the operator who has to fail over. */
    private static AccessSync ofUsers(MirrorContext context, Mirror mirror, List<AccessEntry> all) {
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
        return new AccessSync(context, mirror, FollowedAccess.Scope.USERS, bySuperUser.get(false), notes);
    }

    List<MirrorChange.CopyAccess> changes() {
        ClusterImage image = context.image();
        return AccessMerge.changes(
                mirror.name(),
                image.mirrors().progress(mirror.name()).access().in(scope),
                entries,
                image.access().values());
    }

    /** Stops at the first refusal, and fails with it. */
    CompletableFuture<Void> apply() {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (MirrorChange.CopyAccess change : changes()) {
            done = done.thenCompose(before -> context.access().submit(change)).thenAccept(MirrorContext::check);
        }
        return done;
    }
}
