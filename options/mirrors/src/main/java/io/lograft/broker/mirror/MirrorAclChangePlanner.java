package io.lograft.broker.mirror;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Names;
import io.lograft.access.Quota;
import io.lograft.access.RoleMember;
import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MirrorChange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the commands that apply a mirror source's changes to ACLs and users since the last copy. Only those changes are
 * applied, so what was added, changed or removed locally is preserved. Pure.
 *
 * <p>Replacing the whole list would delete the standby's own users, and only adding to it would keep revoked rights.
 */
public final class MirrorAclChangePlanner {
    /** So many entries with the longest names fit into one entry of the metadata log. */
    static final int STEPS_PER_COMMAND = 100;

    /** In this order, a copy that is interrupted admits too few users and not too many. */
    private enum Stage {
        KEEP_FOR_PROMOTED,
        ADD_BANS,
        REMOVE_GRANTS,
        ADD_ROLES,
        REMOVE_ROLES,
        ADD_GRANTS,
        REMOVE_BANS
    }

    /**
     * The removal of an entry that this cluster no longer has only forgets its fingerprint. An ACL that a promoted topic
     * keeps has no fingerprint, because it is this cluster's own.
     */
    private record Step(boolean isPut, Optional<AccessEntry> entry, OptionalLong fingerprint) {
        Step(boolean isPut, Optional<AccessEntry> entry, long fingerprint) {
            this(isPut, entry, OptionalLong.of(fingerprint));
        }

        Stage stage() {
            if (fingerprint.isEmpty()) {
                return Stage.KEEP_FOR_PROMOTED;
            }
            return switch (entry.orElse(null)) {
                case AccessRule rule when rule.isDeny() -> isPut ? Stage.ADD_BANS : Stage.REMOVE_BANS;
                case BlockedUser block -> isPut ? Stage.ADD_BANS : Stage.REMOVE_BANS;
                case RoleMember member -> isPut ? Stage.ADD_ROLES : Stage.REMOVE_ROLES;
                case null, default -> isPut ? Stage.ADD_GRANTS : Stage.REMOVE_GRANTS;
            };
        }
    }

    private MirrorAclChangePlanner() {}

    /** The commands, which must be submitted one after the other; none if the source has changed nothing. */
    public static List<MirrorChange.CopyAccess> changes(
            String mirror,
            FollowedAccess followed,
            List<AccessEntry> source,
            Collection<AccessEntry> here,
            PromotedTopicAcls promoted) {
        return commands(mirror, followed, steps(followed.seen(), source, here, promoted));
    }

    /**
     * The part of {@link #changes} that takes a right away, as far as it has an effect here. It is copied while
     * the rest is refused. Each command stands alone, and none that only removes can be refused for its entries.
     */
    public static List<MirrorChange.CopyAccess> restrictions(
            String mirror,
            FollowedAccess followed,
            List<AccessEntry> source,
            Collection<AccessEntry> here,
            PromotedTopicAcls promoted) {
        Predicate<Step> restricts = restricting(here, source);
        return steps(followed.seen(), source, here, promoted).stream()
                .filter(step -> step.entry().isPresent() && restricts.test(step))
                .filter(step -> !step.isPut() || isAllowed(step.entry().get()))
                .collect(Collectors.groupingBy(Step::stage, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(ofStage -> commands(mirror, followed, ofStage).stream())
                .toList();
    }

    private static boolean isAllowed(AccessEntry entry) {
        return AccessEntryValidator.refusal(entry).isEmpty();
    }

    /** A role may have denials as well as grants, so joining it can take a right away, and so can leaving it. */
    private static Predicate<Step> restricting(Collection<AccessEntry> here, List<AccessEntry> source) {
        Map<Boolean, Set<String>> principalsByDenial = Stream.concat(here.stream(), source.stream())
                .filter(AccessRule.class::isInstance)
                .map(AccessRule.class::cast)
                .collect(Collectors.partitioningBy(
                        AccessRule::isDeny, Collectors.mapping(AccessRule::principal, Collectors.toSet())));
        // A role with a denial that has no effect here would give its new member only the grants.
        Set<String> withIneffectiveDenial = source.stream()
                .filter(entry -> entry instanceof AccessRule rule && rule.isDeny() && !isAllowed(rule))
                .map(entry -> ((AccessRule) entry).principal())
                .collect(Collectors.toSet());
        Set<String> keysHere = here.stream().map(AccessEntry::key).collect(Collectors.toSet());
        return step -> switch (step.entry().orElseThrow()) {
            case RoleMember member -> {
                boolean denies = principalsByDenial.get(true).contains(Names.ROLE + member.role());
                boolean grants = principalsByDenial.get(false).contains(Names.ROLE + member.role());
                yield step.isPut()
                        ? denies && !(grants && withIneffectiveDenial.contains(Names.ROLE + member.role()))
                        : grants || !denies;
            }
            // A new password ends the former one.
            case StoredPassword password -> !step.isPut() || keysHere.contains(password.key());
            default ->
                step.stage() == Stage.ADD_BANS
                        || step.stage() == Stage.REMOVE_GRANTS
                        || step.stage() == Stage.KEEP_FOR_PROMOTED;
        };
    }

    /**
     * Returns whether the source cluster had this entry at the mirror's last copy, even if this cluster has removed it
     * since.
     */
    public static boolean wasCopied(AccessEntry entry, FollowedAccess followed) {
        return followed.seen().contains(fingerprint(entry));
    }

    private static List<MirrorChange.CopyAccess> commands(String mirror, FollowedAccess followed, List<Step> steps) {
        steps.sort(Comparator.comparing(Step::stage));
        List<MirrorChange.CopyAccess> changes = new ArrayList<>();
        for (int from = 0; from < steps.size(); from += STEPS_PER_COMMAND) {
            Map<Boolean, List<Step>> byPut =
                    steps.subList(from, Math.min(steps.size(), from + STEPS_PER_COMMAND)).stream()
                            .collect(Collectors.partitioningBy(Step::isPut));
            changes.add(new MirrorChange.CopyAccess(
                    mirror,
                    followed.scope(),
                    new MetadataCommand.AlterAccess(entries(byPut.get(true)), entries(byPut.get(false))),
                    fingerprints(byPut.get(true)),
                    fingerprints(byPut.get(false)),
                    0,
                    0));
        }
        return changes;
    }

    private static List<Step> steps(
            Set<Long> seen, List<AccessEntry> atSource, Collection<AccessEntry> here, PromotedTopicAcls promoted) {
        List<AccessEntry> source = atSource.stream()
                .flatMap(entry -> seen.contains(fingerprint(entry)) ? Stream.of(entry) : promoted.insteadOfAdded(entry))
                .distinct()
                .toList();
        List<Step> steps = new ArrayList<>();
        SortedSet<Long> gone = new TreeSet<>(seen);
        Set<String> withNewPassword = new HashSet<>();
        for (AccessEntry entry : source) {
            long fingerprint = fingerprint(entry);
            gone.remove(fingerprint);
            if (!seen.contains(fingerprint)) {
                steps.add(new Step(true, Optional.of(entry), fingerprint));
                if (entry instanceof StoredPassword password) {
                    withNewPassword.add(password.user());
                }
            }
        }
        for (AccessEntry entry : onlyHere(source, here)) {
            long fingerprint = fingerprint(entry);
            // The former password would otherwise still authenticate with the other mechanism.
            boolean isOutdated = entry instanceof StoredPassword password && withNewPassword.contains(password.user());
            if (gone.remove(fingerprint) || isOutdated) {
                steps.addAll(removal(entry, fingerprint, promoted.keptOfRemoved(entry)));
            }
        }
        gone.forEach(fingerprint -> steps.add(new Step(false, Optional.empty(), fingerprint)));
        return steps;
    }

    private static List<Step> removal(AccessEntry entry, long fingerprint, List<AccessEntry> kept) {
        if (kept.contains(entry)) {
            return List.of(new Step(false, Optional.empty(), fingerprint));
        }
        List<Step> steps = new ArrayList<>(List.of(new Step(false, Optional.of(entry), fingerprint)));
        kept.forEach(own -> steps.add(new Step(true, Optional.of(own), OptionalLong.empty())));
        return steps;
    }

    private static List<Long> fingerprints(List<Step> steps) {
        return steps.stream()
                .flatMapToLong(step -> step.fingerprint().stream())
                .boxed()
                .toList();
    }

    /** The entries here for whose keys the source has none. */
    public static List<AccessEntry> onlyHere(List<AccessEntry> source, Collection<AccessEntry> here) {
        Set<String> keys = source.stream().map(AccessEntry::key).collect(Collectors.toSet());
        return here.stream().filter(entry -> !keys.contains(entry.key())).toList();
    }

    private static List<AccessEntry> entries(List<Step> steps) {
        return steps.stream().flatMap(step -> step.entry().stream()).toList();
    }

    /** Fingerprints are stored, so this never changes. */
    private static long fingerprint(AccessEntry entry) {
        String value = switch (entry) {
            case StoredPassword password -> password.storedKey();
            case Quota quota -> Double.toHexString(quota.value());
            default -> "";
        };
        return ByteBuffer.wrap(Scram.SHA_256.hash((entry.key() + "=" + value).getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }
}
