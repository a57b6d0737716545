package io.lograft.broker.mirror;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Names;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The ACLs that a mirror copies from its source cluster. Copying requires that every DENY rule also takes effect in
 * this cluster. Otherwise no ACL is copied, because the ALLOW rules would admit users whom the source refuses. Does no
 * I/O.
 *
 * @param rules the ACLs, with the DENY rules first, so that an interrupted copy never admits too many users
 * @param notes messages for the operator
 */
public record MirroredAcls(List<AccessRule> rules, List<String> notes) {

    /** Throws {@link RequestFailedException} if the ACLs cannot be copied safely into a cluster with these entries. */
    public static MirroredAcls of(SourceClusterClient.Acls source, Collection<AccessEntry> here) {
        List<AccessRule> rules = new ArrayList<>();
        List<String> left = new ArrayList<>(source.foreign());
        for (AccessRule rule : source.rules()) {
            if (isCopied(rule)) {
                rules.add(rule);
            } else {
                left.add(rule.toString());
            }
        }
        rules.sort(Comparator.comparing(rule -> !rule.isDeny()));
        checkDenials(source, rules, here);
        List<String> notes = new ArrayList<>();
        if (!left.isEmpty()) {
            notes.add("ACLs are copied only for topics, groups and transactional ids, and not these: "
                    + Amount.some(left));
        }
        List<String> unmatched = AccessEntryValidator.neverMatching(rules);
        if (!unmatched.isEmpty()) {
            notes.add("these ACLs are copied, but have no effect: " + Amount.some(unmatched));
        }
        List<String> users = principals(rules, Names.USER);
        if (!users.isEmpty()) {
            notes.add("--acls copies no passwords. To connect here, these users need a password or a certificate: "
                    + String.join(", ", users));
        }
        List<String> roles = principals(rules, Names.ROLE);
        if (!roles.isEmpty()) {
            notes.add("--acls copies no members of roles. Check with \"lograft security user list\" in both"
                    + " clusters that the same users have these roles: " + String.join(", ", roles));
        }
        return new MirroredAcls(rules, notes);
    }

    /** ACLs on the cluster would make the source's brokers and operators administrators here. */
    public static boolean isCopied(AccessRule rule) {
        return rule.resource().type() != Resource.Type.CLUSTER;
    }

    private static void checkDenials(
            SourceClusterClient.Acls source, List<AccessRule> rules, Collection<AccessEntry> here) {
        if (!source.foreignDenials().isEmpty()) {
            throw refusal("these ACLs of the source deny something, and have no form here: "
                    + Amount.some(source.foreignDenials()) + ". Leave --acls out, and add the ACLs yourself");
        }
        // The source's authorizer may know groups or host names.
        // A denial that is here already must not stop later ones.
        List<String> unmatched = AccessEntryValidator.neverMatching(rules.stream()
                .filter(rule ->
                        rule.isDeny() && AccessEntryValidator.clientFault(rule).isPresent() && !here.contains(rule))
                .toList());
        if (!unmatched.isEmpty()) {
            throw refusal(Amount.some(unmatched) + ". Correct that at the source, or leave --acls out");
        }
        Set<String> withMembers = here.stream()
                .filter(RoleMember.class::isInstance)
                .map(member -> Names.ROLE + ((RoleMember) member).role())
                .collect(Collectors.toSet());
        List<String> empty = principals(
                rules.stream()
                        .filter(rule -> rule.isDeny() && !withMembers.contains(rule.principal()))
                        .toList(),
                Names.ROLE);
        if (!empty.isEmpty()) {
            throw refusal("the source denies something to these roles, which have no members here: "
                    + String.join(", ", empty) + ". The source does not tell who has a role. Give each role its users"
                    + " here with \"lograft security role add ROLE USER...\", or copy them with --users");
        }
    }

    private static List<String> principals(List<AccessRule> rules, String kind) {
        return rules.stream()
                .map(AccessRule::principal)
                .filter(principal -> principal.startsWith(kind) && !principal.equals(Names.USER + Names.ANY))
                .distinct()
                .sorted()
                .toList();
    }

    private static RequestFailedException refusal(String reason) {
        return new RequestFailedException(
                ErrorCode.UNSAFE_CHANGE, "the copied ACLs would admit users whom the source refuses: " + reason);
    }
}
