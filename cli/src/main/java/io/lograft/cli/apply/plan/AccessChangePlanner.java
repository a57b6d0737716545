package io.lograft.cli.apply.plan;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Names;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.access.StoredPassword;
import io.lograft.cli.CliFailure;
import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.FilePosition;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.metadata.access.UnmatchedAccessFinder;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the changes of role members, ACLs and quotas. Between two steps no user has a right that neither the old nor
 * the new state gives.
 *
 * <p>All changes are normally one atomic step. No order of single changes would be safe, because a role can both grant
 * and deny. Only what exceeds one metadata command is split, into three parts:
 *
 * <ol>
 *   <li>The changes that can only take rights away. Meanwhile each user has at most the old rights.
 *   <li>One atomic step with the changes that can do both, and with those of rights on the cluster. So a user who may
 *       change ACLs in both states may do so throughout.
 *   <li>The changes that can only give rights. Meanwhile each user has at most the new rights.
 * </ol>
 */
record AccessChangePlanner(Declarations files, ClusterSnapshot cluster, ApplyPlanBuilder plan, int stepBytesMax) {
    /** A metadata command may have 511 KiB. */
    static final int STEP_BYTES_MAX = 480 << 10;

    private enum Part {
        NARROWING,
        ATOMIC,
        WIDENING
    }

    private record Edit(AccessEntry entry, Optional<FilePosition> position, boolean isNew, String text) {
        /** A removal has no line in a file. */
        boolean isRemoval() {
            return position.isEmpty();
        }

        /** A key has two characters for each byte of the entry's names, and more than the entry's framing needs. */
        int bytes() {
            return entry.key().length() / 2 + 32;
        }
    }

    void addSteps() {
        List<Edit> edits = edits();
        noteUnmatched(edits);
        long entryCount = cluster.allAccess().size();
        for (List<Edit> step : steps(edits)) {
            // The brokers count a step's new entries before its removals.
            entryCount += step.stream().filter(Edit::isNew).count();
            AccessEntryValidator.refusalOfCount(entryCount).ifPresent(failure -> {
                throw new CliFailure(failure.code().name(), failure.message() + "; nothing was changed");
            });
            entryCount -= step.stream().filter(Edit::isRemoval).count();
            add(step);
        }
    }

    /** A role that the files list without members is no misspelling. */
    private void noteUnmatched(List<Edit> edits) {
        Map<String, AccessEntry> after = new HashMap<>();
        cluster.allAccess().forEach(entry -> after.put(entry.key(), entry));
        edits.forEach(edit -> after.compute(edit.entry().key(), (_, _) -> edit.isRemoval() ? null : edit.entry()));
        new UnmatchedAccessFinder(after.values())
                .warnings(files.access().stream()
                        .map(Declarations.Entry::value)
                        .filter(entry -> entry instanceof RoleMember
                                || roleOf(entry).filter(files.roles()::contains).isEmpty())
                        .toList())
                .forEach(plan::note);
    }

    private List<List<Edit>> steps(List<Edit> edits) {
        if (bytes(edits) <= stepBytesMax) {
            return List.of(edits);
        }
        Set<String> sensitive = sensitiveRoles();
        Map<Part, List<Edit>> parts = edits.stream().collect(Collectors.groupingBy(edit -> partOf(edit, sensitive)));
        List<Edit> atomic = parts.getOrDefault(Part.ATOMIC, List.of());
        if (bytes(atomic) > stepBytesMax) {
            throw new CliFailure(
                    ErrorCode.INVALID_REQUEST.name(),
                    atomic.size() + " changes of ACLs and role members are safe only at once, and that is too many for"
                            + " one request; change the files in several runs");
        }
        List<List<Edit>> steps = batches(parts.getOrDefault(Part.NARROWING, List.of()));
        steps.add(atomic);
        steps.addAll(batches(parts.getOrDefault(Part.WIDENING, List.of())));
        return steps;
    }

    private List<Edit> edits() {
        Map<String, AccessEntry> unlisted = new LinkedHashMap<>();
        cluster.access().forEach(entry -> unlisted.put(entry.key(), entry));
        List<Edit> edits = new ArrayList<>();
        for (Declarations.Entry declared : files.access()) {
            AccessEntry entry = declared.value();
            AccessEntry present = unlisted.remove(entry.key());
            if (!entry.equals(present)) {
                check(declared);
                edits.add(new Edit(
                        entry,
                        Optional.of(declared.position()),
                        present == null,
                        present == null ? "add: " + entry : present + " -> " + entry));
            }
        }
        Set<String> named = namedPrincipals();
        for (AccessEntry entry : unlisted.values()) {
            if (isPruned(entry, named)) {
                edits.add(new Edit(entry, Optional.empty(), false, "remove: " + entry));
            }
        }
        return edits;
    }

    private void check(Declarations.Entry declared) {
        AccessEntryValidator.refusal(declared.value()).ifPresent(failure -> {
            throw declared.position().refusal(failure.code(), failure.message());
        });
    }

    private boolean isPruned(AccessEntry entry, Set<String> named) {
        String what = "\"" + entry + "\"";
        if (files.owned().has(entry)) {
            return plan.hasSection(files, DeclarationSection.of(entry).orElseThrow(), what) && plan.mayPrune(what);
        }
        // An operator who takes a line out of a file must not believe that the right is gone.
        principalOf(entry)
                .filter(named::contains)
                .ifPresent(principal -> plan.keep(what, "'owns' does not include " + principal));
        return false;
    }

    /** Returns the roles that the files list, and the principals of their ACLs. */
    private Set<String> namedPrincipals() {
        return Stream.concat(
                        files.roles().stream().map(role -> Names.ROLE + role),
                        files.access().stream().flatMap(declared -> principalOf(declared.value()).stream()))
                .collect(Collectors.toSet());
    }

    private static Optional<String> principalOf(AccessEntry entry) {
        return entry instanceof AccessRule rule
                ? Optional.of(rule.principal())
                : roleOf(entry).map(role -> Names.ROLE + role);
    }

    private static Optional<String> roleOf(AccessEntry entry) {
        if (entry instanceof AccessRule rule && rule.principal().startsWith(Names.ROLE)) {
            return Optional.of(rule.principal().substring(Names.ROLE.length()));
        }
        return entry instanceof RoleMember member ? Optional.of(member.role()) : Optional.empty();
    }

    /** Returns the roles that deny something, or give a right on the cluster, in the old or in the new state. */
    private Set<String> sensitiveRoles() {
        Set<String> roles = new HashSet<>(Set.of("admin", "operator", "viewer"));
        Stream.concat(cluster.access().stream(), files.access().stream().map(Declarations.Entry::value))
                .filter(entry -> entry instanceof AccessRule rule && (rule.isDeny() || isOnCluster(rule)))
                .forEach(rule -> roleOf(rule).ifPresent(roles::add));
        return roles;
    }

    private static boolean isOnCluster(AccessRule rule) {
        return rule.resource().type() == Resource.Type.CLUSTER;
    }

    /** An ACL on a transactional id also reserves a producer's name, so its removal can free that name for all. */
    private static Part partOf(Edit edit, Set<String> sensitiveRoles) {
        return switch (edit.entry()) {
            case AccessRule rule
            when isOnCluster(rule) || rule.resource().type() == Resource.Type.TRANSACTIONAL_ID -> Part.ATOMIC;
            case AccessRule rule -> rule.isDeny() == edit.isRemoval() ? Part.WIDENING : Part.NARROWING;
            case RoleMember member when sensitiveRoles.contains(member.role()) -> Part.ATOMIC;
            case RoleMember _ -> edit.isRemoval() ? Part.NARROWING : Part.WIDENING;
            case Quota _, StoredPassword _, BlockedUser _ -> Part.NARROWING;
        };
    }

    private static long bytes(List<Edit> edits) {
        return edits.stream().mapToLong(Edit::bytes).sum();
    }

    private List<List<Edit>> batches(List<Edit> edits) {
        List<List<Edit>> batches = new ArrayList<>();
        int start = 0;
        long bytes = 0;
        for (int next = 0; next < edits.size(); next++) {
            if (bytes + edits.get(next).bytes() > stepBytesMax) {
                batches.add(edits.subList(start, next));
                start = next;
                bytes = 0;
            }
            bytes += edits.get(next).bytes();
        }
        batches.add(edits.subList(start, edits.size()));
        return batches;
    }

    private void add(List<Edit> edits) {
        if (edits.isEmpty()) {
            return;
        }
        Map<Boolean, List<AccessEntry>> byRemoval = edits.stream()
                .collect(Collectors.partitioningBy(
                        Edit::isRemoval, Collectors.mapping(Edit::entry, Collectors.toList())));
        ApplyStep step = ApplyStep.of(
                        new ApplyChange.AlterAccess(byRemoval.get(false), byRemoval.get(true)),
                        "change roles, ACLs and quotas")
                .withDetails(edits.stream().map(Edit::text).toList());
        plan.add(
                ApplyPlanBuilder.Phase.ACCESS,
                edits.getFirst().position().map(step::at).orElse(step));
    }
}
