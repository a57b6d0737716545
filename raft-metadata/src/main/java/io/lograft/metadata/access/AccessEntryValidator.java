package io.lograft.metadata.access;

import static io.lograft.access.Operation.ALTER;
import static io.lograft.access.Operation.ALTER_CONFIGS;
import static io.lograft.access.Operation.CLUSTER_ACTION;
import static io.lograft.access.Operation.CREATE;
import static io.lograft.access.Operation.DELETE;
import static io.lograft.access.Operation.DESCRIBE;
import static io.lograft.access.Operation.DESCRIBE_CONFIGS;
import static io.lograft.access.Operation.IDEMPOTENT_WRITE;
import static io.lograft.access.Operation.READ;
import static io.lograft.access.Operation.WRITE;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.access.StoredPassword;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.ShellCommand;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Validates ACLs, role memberships, quotas and blocked users. It detects those that can never match a request, such as
 * an ACL with a malformed host, which would be stored but have no effect. Does no I/O.
 *
 * <p>The broker that takes a new entry checks it. The voters do not, because they replay the commands of earlier
 * versions, and must reach the same result.
 */
public final class AccessEntryValidator {
    /** Every broker keeps all entries in memory, and sorts them again after each change. */
    public static final int ENTRIES_MAX = 50_000;

    private static final Pattern TOPIC_NAME = Pattern.compile("[a-zA-Z0-9._-]+");
    private static final Pattern BROKER_NAME = Pattern.compile("broker-[0-9]+");

    private AccessEntryValidator() {}

    /**
     * Returns why a client may not add this entry, or empty if it may. An ALLOW ACL needs only a valid host: if it
     * matches nothing it grants nothing, and Kafka tools do add such ACLs.
     */
    public static Optional<Failure> refusal(AccessEntry entry) {
        Optional<String> fault = entry instanceof AccessRule rule && !rule.isDeny() ? grantFault(rule) : fault(entry);
        return fault.map(why -> new Failure(ErrorCode.INVALID_REQUEST, sentence(entry, why)));
    }

    /** Returns why a cluster cannot have so many entries, or empty if it can. */
    public static Optional<Failure> refusalOfCount(long count) {
        return faultIf(
                        count > ENTRIES_MAX,
                        "a cluster has at most " + ENTRIES_MAX
                                + " ACLs, passwords, role members, blocked users and quotas; use prefixes and roles to need fewer")
                .map(why -> new Failure(ErrorCode.POLICY_VIOLATION, why));
    }

    /** One sentence for each entry that can never match, with the reason. */
    public static List<String> neverMatching(Collection<? extends AccessEntry> entries) {
        return entries.stream()
                .flatMap(entry -> fault(entry).map(why -> sentence(entry, why)).stream())
                .toList();
    }

    /** Why the ACL's principal or host matches no client; empty if some client can match both. */
    public static Optional<String> clientFault(AccessRule rule) {
        return hostFault(rule.host()).or(() -> principalFault(rule.principal()));
    }

    private static String sentence(AccessEntry entry, String why) {
        return "\"" + entry + "\" can never match: " + why;
    }

    private static Optional<String> fault(AccessEntry entry) {
        return switch (entry) {
            case AccessRule rule ->
                clientFault(rule).or(() -> resourceFault(rule)).or(() -> operationFault(rule));
            case RoleMember member ->
                prefixFault(member.role(), Names.ROLE)
                        .or(() -> prefixFault(member.user(), Names.USER))
                        .or(() -> roleFault(member.user()))
                        .or(() -> member.group().flatMap(AccessEntryValidator::groupFault));
            case BlockedUser block -> prefixFault(block.user(), Names.USER).or(() -> notAUserFault(block.user()));
            case Quota quota -> quotaFault(quota.owner().user());
            // The voters check a password's salt and keys.
            case StoredPassword password -> notAUserFault(password.user());
        };
    }

    /** Lograft's own tools turn {@code Group:NAME} into {@code User:Group:NAME}, whose author expects an effect. */
    private static Optional<String> grantFault(AccessRule rule) {
        return hostFault(rule.host())
                .or(() -> rule.principal().startsWith(Names.USER)
                        ? notAUserFault(Names.user(rule.principal()))
                        : Optional.empty());
    }

    private static Optional<String> hostFault(String host) {
        return faultIf(
                !host.equals(Names.ANY) && Subnet.parse(host).isEmpty(),
                "the host '" + host + "' is not an IP address, a subnet such as 10.0.0.0/8, or *");
    }

    private static Optional<String> principalFault(String principal) {
        boolean isKnownType = principal.startsWith(Names.USER) || principal.startsWith(Names.ROLE);
        boolean isNameless =
                List.of(Names.USER, Names.ROLE, Names.ROLE + Names.ANY).contains(principal);
        return faultIf(!isKnownType || isNameless, "a principal is User:NAME, User:* or Role:NAME")
                .or(() -> principal.startsWith(Names.USER) ? notAUserFault(Names.user(principal)) : Optional.empty())
                .or(() -> brokerFault(Names.user(principal)));
    }

    private static Optional<String> resourceFault(AccessRule rule) {
        String name = rule.resource().name();
        boolean isWildcard = name.equals(Names.ANY) && !rule.isPrefix();
        return switch (rule.resource().type()) {
            case CLUSTER ->
                faultIf(!rule.isAbout(Resource.CLUSTER), "the cluster's name in ACLs is " + Resource.CLUSTER.name());
            case TOPIC ->
                faultIf(
                        !isWildcard && !TOPIC_NAME.matcher(name).matches(),
                        name.contains(Names.ANY)
                                ? "no topic has a * in its name; in Kafka's tools, a prefix has the pattern type PREFIXED and no *"
                                : "a topic's name has only ASCII letters, digits, '.', '_' and '-'");
            case GROUP, TRANSACTIONAL_ID, SUBJECT -> Optional.empty();
        };
    }

    /** An ACL that allows another operation may still imply describe, or reserve a producer's name. */
    private static Optional<String> operationFault(AccessRule rule) {
        Set<Operation> known = operationsOn(rule.resource().type());
        return rule.isDeny() && known.stream().noneMatch(rule.operation()::includes)
                ? Optional.of("the operations on this resource are "
                        + known.stream().map(Operation::word).collect(Collectors.joining(", ")))
                : Optional.empty();
    }

    private static Set<Operation> operationsOn(Resource.Type type) {
        return switch (type) {
            case TOPIC -> EnumSet.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
            case CLUSTER ->
                EnumSet.of(CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE);
            case GROUP -> EnumSet.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
            case TRANSACTIONAL_ID -> EnumSet.of(WRITE, DESCRIBE);
            case SUBJECT -> EnumSet.of(WRITE, DELETE, DESCRIBE, ALTER_CONFIGS);
        };
    }

    private static Optional<String> quotaFault(String user) {
        return faultIf(user.equals(Names.ANY), "no user is named *; the quota of each user is that of the default user")
                .or(() -> prefixFault(user, Names.USER))
                .or(() -> brokerFault(user))
                .or(() -> notAUserFault(user));
    }

    private static Optional<String> groupFault(String group) {
        return faultIf(
                        group.isEmpty() || group.equals(Names.ANY),
                        "write Group:NAME with the name of one group; an ACL for User:* applies to all users")
                .or(() -> faultIf(group.startsWith(" "), "write Group:NAME without a space after the colon"));
    }

    private static Optional<String> notAUserFault(String user) {
        return faultIf(
                        user.startsWith(Names.GROUP),
                        "a group can only be the member of a role, as in: "
                                + ShellCommand.lograft("security role add")
                                        .argument("ROLE")
                                        .argument(user))
                .or(() -> roleFault(user));
    }

    private static Optional<String> roleFault(String user) {
        return faultIf(user.startsWith(Names.ROLE), "only an ACL can name a role; name the role's users instead");
    }

    private static Optional<String> brokerFault(String user) {
        return faultIf(BROKER_NAME.matcher(user).matches(), "ACLs and quotas do not apply to brokers");
    }

    private static Optional<String> prefixFault(String name, String prefix) {
        return faultIf(name.startsWith(prefix), "write the name '" + name + "' without '" + prefix + "'");
    }

    private static Optional<String> faultIf(boolean isFaulty, String why) {
        return isFaulty ? Optional.of(why) : Optional.empty();
    }
}
