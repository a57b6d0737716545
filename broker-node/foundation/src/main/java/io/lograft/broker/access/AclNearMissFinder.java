package io.lograft.broker.access;

import io.lograft.access.AccessRule;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.metadata.access.AccessEntryValidator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the ACLs that nearly allow a denied request, or nearly deny an allowed one, to explain the decision to an
 * operator. Pure.
 */
public record AclNearMissFinder(AclEvaluator acls, CallerIdentity who, Operation operation, Resource resource) {
    private static final int SHOWN_MAX = 10;

    /** Returns each such ACL with the one way in which it differs. Returns none for a super user. */
    public List<String> find() {
        AclEvaluator.AclDecision decision = acls.decide(who, operation, resource);
        if (decision.isAllowed() && decision.basis() != AclEvaluator.Basis.RULES) {
            return List.of();
        }
        return acls.allRules()
                .filter(rule -> rule.isDeny() == decision.isAllowed()
                        && (acls.isFor(rule, who) || !BuiltInRoles.RULES.contains(rule)))
                .flatMap(rule -> difference(rule).map(how -> "\"" + rule + "\" " + how).stream())
                .sorted()
                .limit(SHOWN_MAX)
                .toList();
    }

    private Optional<String> difference(AccessRule rule) {
        List<Optional<String>> differences = new ArrayList<>();
        if (!acls.isFor(rule, who)) {
            differences.add(ofPrincipal(rule.principal()).or(() -> neverMatches(rule)));
        }
        if (!acls.isFrom(rule, who)) {
            differences.add(neverMatches(rule).or(() -> Optional.of("is for another host than " + who.host())));
        }
        if (!AclEvaluator.covers(rule, operation)) {
            differences.add(Optional.of("does not include " + operation.word()));
        }
        if (!rule.isAbout(resource)) {
            differences.add(ofResource(rule));
        }
        return switch (differences.size()) {
            case 0 ->
                Optional.of(rule.isDeny() ? "applies, but create on the cluster wins" : "applies, but a denial wins");
            case 1 -> differences.getFirst();
            default -> Optional.empty();
        };
    }

    private static Optional<String> neverMatches(AccessRule rule) {
        return AccessEntryValidator.clientFault(rule).map(why -> "can never match: " + why);
    }

    private Optional<String> ofPrincipal(String principal) {
        if (principal.equalsIgnoreCase(who.principal())) {
            return Optional.of("differs from " + who.principal() + " in upper and lower case");
        }
        if (principal.equals("User:CN=" + who.name())) {
            return Optional.of("has CN= before the name; leave it out for the cluster's own certificates");
        }
        return principal.startsWith(Names.ROLE)
                ? Optional.of("is for a role that " + (who.name().isEmpty() ? "the group" : who.name())
                        + " does not have" + groupsWith(principal))
                : Optional.empty();
    }

    /** Names the groups of a role, because an issuer may spell them otherwise, as Keycloak's /billing for billing. */
    private String groupsWith(String role) {
        String groups = acls.roles()
                .groupsOf(role)
                .limit(SHOWN_MAX)
                .map(group -> Names.GROUP + group)
                .collect(Collectors.joining(" or "));
        return groups.isEmpty() ? "" : "; a token with " + groups + " has it";
    }

    private Optional<String> ofResource(AccessRule rule) {
        String name = rule.resource().name();
        if (rule.resource().type() != resource.type()) {
            return name.equals(resource.name()) ? Optional.of("is for another resource type") : Optional.empty();
        }
        if (name.equalsIgnoreCase(resource.name())) {
            return Optional.of("differs from " + resource.name() + " in upper and lower case");
        }
        return resource.name().startsWith(name.replace(Names.ANY, ""))
                ? Optional.of("is for exactly that name, and is not a prefix")
                : Optional.empty();
    }
}
