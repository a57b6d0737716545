package io.lograft.broker.access;

import io.lograft.access.Names;
import io.lograft.access.RoleMember;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tells which roles a caller has, by name or through the groups of its token. Users and groups are kept apart, so a user
 * who is named {@code Group:billing} gets nothing by that name. Immutable and pure.
 */
public final class RoleMemberships {
    /** The roles are kept as the principals of ACLs, {@code Role:NAME}. */
    private final Map<String, Set<String>> rolesByUser = new HashMap<>();

    private final Map<String, Set<String>> rolesByGroup = new HashMap<>();
    private final Map<String, Set<String>> groupsByRole = new HashMap<>();

    RoleMemberships(List<RoleMember> members) {
        for (RoleMember member : members) {
            String role = Names.ROLE + member.role();
            Optional<String> group = member.group();
            if (group.isPresent()) {
                rolesByGroup
                        .computeIfAbsent(group.get(), none -> new HashSet<>())
                        .add(role);
                groupsByRole.computeIfAbsent(role, none -> new TreeSet<>()).add(group.get());
            } else {
                rolesByUser
                        .computeIfAbsent(member.user(), none -> new HashSet<>())
                        .add(role);
            }
        }
    }

    /** Returns whether the principal of an ACL is a role that the caller has. */
    boolean has(CallerIdentity who, String principal) {
        return hasByName(who, principal) || firstGroupWith(who, principal).isPresent();
    }

    /** Returns the group through which the caller has this role. Empty if the caller has it by name, or not at all. */
    Optional<String> groupThatGives(CallerIdentity who, String principal) {
        return hasByName(who, principal) ? Optional.empty() : firstGroupWith(who, principal);
    }

    private boolean hasByName(CallerIdentity who, String principal) {
        return rolesByUser.getOrDefault(who.name(), Set.of()).contains(principal);
    }

    private Optional<String> firstGroupWith(CallerIdentity who, String principal) {
        return who.groups().isEmpty()
                ? Optional.empty()
                : groupsOf(principal).filter(who.groups().names()::contains).findFirst();
    }

    /** Returns the groups that are members of this role, in order. */
    Stream<String> groupsOf(String principal) {
        return Stream.ofNullable(groupsByRole.get(principal)).flatMap(Set::stream);
    }

    boolean hasAnyRole(String group) {
        return rolesByGroup.containsKey(group);
    }

    /** Returns whether any role has a group as its member. */
    public boolean includeGroups() {
        return !rolesByGroup.isEmpty();
    }

    /** Describes the caller's roles to people, each as "NAME" or "NAME (through Group:GROUP)". */
    public List<String> describe(CallerIdentity who) {
        return Stream.concat(
                        Stream.ofNullable(rolesByUser.get(who.name())),
                        who.groups().names().stream().flatMap(group -> Stream.ofNullable(rolesByGroup.get(group))))
                .flatMap(Set::stream)
                .distinct()
                .sorted()
                .map(role -> role.substring(Names.ROLE.length())
                        + groupThatGives(who, role)
                                .map(group -> " (through " + Names.GROUP + group + ")")
                                .orElse(""))
                .toList();
    }
}
