package io.lograft.cli.apply.plan;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.cli.apply.model.ExportDocument;
import io.lograft.metadata.access.AccessEntryValidator;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Exports role members, ACLs and quotas. ACLs that differ only in their operation or resource share an entry.
 *
 * @param omissions gets a line for each entry that a file cannot have
 */
record AccessExporter(List<AccessEntry> entries, List<String> omissions) {
    /** A user whose name begins like this needs {@code User:} before it in a file. */
    private static final Pattern PRINCIPAL_TYPE = Pattern.compile("(?i)(user|role|group):");

    /** What the ACLs of one entry have in common, besides their operations. */
    private record AclGroup(String principal, boolean isDeny, String host, Optional<String> pattern) {}

    List<ExportDocument.Role> roles() {
        SortedMap<String, SortedSet<String>> members = new TreeMap<>();
        for (RoleMember member : exportable(RoleMember.class)) {
            members.computeIfAbsent(member.role(), _ -> new TreeSet<>())
                    .add(member.user().startsWith(Names.GROUP) ? member.user() : written(member.user()));
        }
        return members.entrySet().stream()
                .map(role -> new ExportDocument.Role(role.getKey(), List.copyOf(role.getValue())))
                .toList();
    }

    private static String written(String user) {
        return PRINCIPAL_TYPE.matcher(user).lookingAt() ? Names.USER + user : user;
    }

    List<ExportDocument.Acl> acls() {
        Map<AclGroup, SortedMap<String, Set<Operation>>> groups = new LinkedHashMap<>();
        for (AccessRule rule : exportable(AccessRule.class)) {
            Optional<String> pattern =
                    hasShortForm(rule) ? Optional.empty() : Optional.of(rule.isPrefix() ? "prefixed" : "literal");
            String resource = pattern.isEmpty()
                    ? rule.resources()
                    : rule.resource().type().name().toLowerCase(Locale.ROOT).replace('_', '-') + ":"
                            + rule.resource().name();
            groups.computeIfAbsent(
                            new AclGroup(rule.principal(), rule.isDeny(), rule.host(), pattern), _ -> new TreeMap<>())
                    .computeIfAbsent(resource, _ -> EnumSet.noneOf(Operation.class))
                    .add(rule.operation());
        }
        List<ExportDocument.Acl> acls = new ArrayList<>();
        groups.forEach((group, operationsByResource) -> {
            Map<Set<Operation>, List<String>> resources = new LinkedHashMap<>();
            operationsByResource.forEach((resource, operations) -> resources
                    .computeIfAbsent(operations, _ -> new ArrayList<>())
                    .add(resource));
            resources.forEach((operations, names) -> acls.add(acl(group, operations, names)));
        });
        return acls;
    }

    /** Returns whether the syntax of {@code security grant}, in which a * ends a prefix, gives the same resources. */
    private static boolean hasShortForm(AccessRule rule) {
        Resource resource = rule.resource();
        if (resource.type() == Resource.Type.CLUSTER) {
            return resource.equals(Resource.CLUSTER) && !rule.isPrefix();
        }
        return !resource.name().contains(Names.ANY) || (resource.name().equals(Names.ANY) && !rule.isPrefix());
    }

    private static ExportDocument.Acl acl(AclGroup group, Set<Operation> operations, List<String> resources) {
        Optional<List<String>> words =
                Optional.of(operations.stream().map(Operation::word).toList());
        return new ExportDocument.Acl(
                group.principal(),
                words.filter(_ -> !group.isDeny()),
                words.filter(_ -> group.isDeny()),
                resources,
                group.pattern(),
                Optional.of(group.host()).filter(host -> !host.equals(Names.ANY)));
    }

    List<ExportDocument.ClientQuota> quotas() {
        Map<Quota.Owner, Map<String, String>> limits = new LinkedHashMap<>();
        for (Quota quota : exportable(Quota.class)) {
            if (quota.owner().clientId().equals(Names.ANY)) {
                omissions.add("\"" + quota + "\", because * stands for each client id in a file");
            } else {
                limits.computeIfAbsent(quota.owner(), _ -> new TreeMap<>())
                        .put(
                                quota.kind().word(),
                                BigDecimal.valueOf(quota.value())
                                        .stripTrailingZeros()
                                        .toPlainString());
            }
        }
        return limits.entrySet().stream()
                .map(one -> new ExportDocument.ClientQuota(
                        ownerPart(written(one.getKey().user())),
                        ownerPart(one.getKey().clientId()),
                        one.getValue()))
                .toList();
    }

    private static Optional<String> ownerPart(String stored) {
        return Optional.of(stored.equals(Quota.Owner.EACH) ? Names.ANY : stored).filter(part -> !part.isEmpty());
    }

    private <E extends AccessEntry> List<E> exportable(Class<E> kind) {
        List<E> exportable = new ArrayList<>();
        entries.stream()
                .filter(kind::isInstance)
                .sorted(Comparator.comparing(AccessEntry::key))
                .forEach(entry -> {
                    List<String> faults = AccessEntryValidator.neverMatching(List.of(entry));
                    omissions.addAll(faults);
                    if (faults.isEmpty()) {
                        exportable.add(kind.cast(entry));
                    }
                });
        return exportable;
    }
}
