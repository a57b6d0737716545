package io.lograft.broker.mirror.check;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.MirroredAcls;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the users whom this cluster would refuse although the source admits them, and the reverse. It compares what the
 * ACLs allow, so a right that a role or a prefix gives here needs no ACL of its own.
 *
 * @param here the ACLs and users of this cluster, which enforces them
 */
public record AccessFindings(CheckedTopics topics, SourceAccess source, AclEvaluator here) {
    /** A right to write that was lost longer ago was hardly removed for the change-over. */
    static final long LOST_WRITE_MS = 3_600_000;

    /** Returns the findings for a cluster that lets everybody do everything. */
    public static Stream<MirrorFinding> ofOpenCluster(SourceAccess source) {
        return source.rules().isEmpty()
                ? Stream.empty()
                : Stream.of(FindingKind.ACLS_NOT_ENFORCED.finding(
                        List.of(),
                        "the source has " + Amount.of(source.rules().size(), "ACL")
                                + ", but this cluster is open to all",
                        "to enforce them, run \"lograft security init\", and restart the brokers with security.dir"));
    }

    /** Names the rights to write that the mirror has taken away within the last hour. It does not need the source. */
    public static Stream<MirrorFinding> ofLostWrites(CheckedTopics topics, long wallMs) {
        List<AccessRule> lost = topics
                .image()
                .mirrors()
                .progress(topics.mirror().name())
                .lostWrites()
                .stream()
                .filter(write -> wallMs - write.wallMs() < LOST_WRITE_MS)
                .map(MirrorProgress.LostWrite::rule)
                .filter(rule -> topics.image().access().containsKey(rule.key()) == rule.isDeny())
                .filter(rule -> rule.resource().type() != Resource.Type.TOPIC
                        || covered(topics, rule).findAny().isPresent())
                .distinct()
                .toList();
        List<String> commands = lost.stream()
                .map(rule -> command(rule.isDeny() ? "revoke" : "grant", rule))
                .toList();
        return FindingKind.WRITES_REVOKED.about(
                lost,
                "within the last hour, the mirror has copied the loss of a right to write, by removing or adding these ACLs",
                "if that was meant only for the source, run: " + String.join("; ", commands));
    }

    /** Takes the source's groups that read the topics. */
    public Stream<MirrorFinding> all(Collection<String> groups) {
        List<AccessRule> rules = relevantRules();
        List<AccessRule> missing =
                rules.stream().filter(rule -> !isInEffect(rule)).toList();
        List<AccessRule> grants =
                missing.stream().filter(rule -> !rule.isDeny()).toList();
        List<AccessRule> fences = missing.stream().filter(this::mayFenceSource).toList();
        List<AccessRule> denials = missing.stream()
                .filter(rule -> rule.isDeny() && !mayFenceSource(rule))
                .toList();
        return Stream.of(
                        FindingKind.ACLS_MISSING.about(
                                grants, "these ACLs of the source do not apply here", cureOf(grants, fences)),
                        FindingKind.DENIALS_MISSING.about(
                                denials, "these denials of the source do not apply here", cureOf(denials, fences)),
                        FindingKind.WRITES_DENIED_AT_SOURCE.about(
                                fences,
                                "these denials apply only at the source",
                                "that is right if they only keep producers away from the source; otherwise "
                                        + grant(fences)),
                        source.hasUsers()
                                ? missingUsers()
                                : usersWithoutLogin(rules.stream()
                                        .filter(rule -> !rule.isDeny())
                                        .toList()),
                        openResources(groups))
                .flatMap(Function.identity());
    }

    /** A denial of writes that the mirror does not copy is the usual way to close a source. Here it would lock the producers out. */
    private boolean mayFenceSource(AccessRule rule) {
        return rule.isDeny() && rule.operation() == Operation.WRITE && !isFollowed(rule);
    }

    private boolean isFollowed(AccessRule rule) {
        return scope() != FollowedAccess.Scope.NONE && isGovernedBySource(rule);
    }

    private boolean isGovernedBySource(AccessRule rule) {
        return !topics.hasEnded() && covered(topics, rule).allMatch(topic -> topics.isMirrored(topic.name()));
    }

    private FollowedAccess.Scope scope() {
        return topics.image()
                .mirrors()
                .progress(topics.mirror().name())
                .access()
                .scope();
    }

    /** Those about the topics, and those about groups and transactional ids whose principal may use one of the topics. */
    private List<AccessRule> relevantRules() {
        List<AccessRule> rules = source.rules().stream()
                .filter(rule ->
                        MirroredAcls.isCopied(rule) && !source.mirrorUser().equals(Optional.of(rule.principal())))
                .toList();
        Set<AccessRule> ofTopics = rules.stream()
                .filter(rule -> covered(topics, rule).findAny().isPresent())
                .collect(Collectors.toSet());
        Set<String> principals = ofTopics.stream().map(AccessRule::principal).collect(Collectors.toSet());
        return rules.stream()
                .filter(rule -> rule.resource().type() == Resource.Type.TOPIC
                        ? ofTopics.contains(rule)
                        : principals.contains(rule.principal()))
                .toList();
    }

    private static Stream<Resource> covered(CheckedTopics topics, AccessRule rule) {
        if (rule.resource().type() != Resource.Type.TOPIC) {
            return Stream.empty();
        }
        String name = rule.resource().name();
        return topics.links().tailMap(name.equals(Names.ANY) ? "" : name).keySet().stream()
                .map(Resource::topic)
                .takeWhile(rule::isAbout);
    }

    /** An ACL for a role or for all users counts only if it is here itself, because its members are not known. */
    private boolean isInEffect(AccessRule rule) {
        if (topics.image().access().containsKey(rule.key())) {
            return true;
        }
        CallerIdentity user = CallerIdentity.withoutExpiry(
                rule.principal().substring(rule.principal().indexOf(':') + 1),
                CallerIdentity.Proof.PASSWORD,
                rule.host());
        Stream<Resource> resources =
                rule.resource().type() == Resource.Type.TOPIC ? covered(topics, rule) : Stream.of(rule.resource());
        return isSingleUser(rule.principal())
                && resources.allMatch(resource ->
                        here.decide(user, rule.operation(), resource).isAllowed() != rule.isDeny());
    }

    private static boolean isSingleUser(String principal) {
        return principal.startsWith(Names.USER) && !principal.equals(Names.USER + Names.ANY);
    }

    /** To copy all ACLs would also copy the {@code fences}. */
    private String cureOf(List<AccessRule> missing, List<AccessRule> fences) {
        if (missing.stream().allMatch(this::isFollowed)) {
            return "wait for the mirror's next round, and see the notes of \"" + topics.command("describe") + "\"; or "
                    + grant(missing);
        }
        return fences.isEmpty() && missing.stream().allMatch(this::isGovernedBySource)
                ? "run \"" + topics.command("alter").option("--access", "acls") + "\", or " + grant(missing)
                : grant(missing);
    }

    private static String grant(List<AccessRule> missing) {
        return "add them with commands such as: "
                + missing.stream()
                        .findFirst()
                        .map(rule -> command("grant", rule))
                        .orElse("");
    }

    private static String command(String verb, AccessRule rule) {
        ShellCommand command = ShellCommand.lograft("security " + verb)
                .argument(rule.principal())
                .argument(rule.operation().word())
                .argument(rule.resources());
        ShellCommand fromHost = rule.host().equals(Names.ANY) ? command : command.option("--host", rule.host());
        return (rule.isDeny() ? fromHost.flag("--deny") : fromHost).toString();
    }

    private Stream<MirrorFinding> missingUsers() {
        List<AccessEntry> missing = source.entries().stream()
                .filter(entry -> entry instanceof StoredPassword || entry instanceof RoleMember)
                .filter(entry -> !topics.image().access().containsKey(entry.key()))
                .toList();
        return FindingKind.USERS_MISSING.about(
                missing,
                "these passwords and members of roles are not here",
                "wait for the mirror's next round, and see the notes of \"" + topics.command("describe")
                        + "\"; or add them with \"lograft security user add\" and \"lograft security role add\"");
    }

    private Stream<MirrorFinding> usersWithoutLogin(List<AccessRule> grants) {
        List<String> principals =
                grants.stream().map(AccessRule::principal).distinct().sorted().toList();
        Map<Boolean, List<String>> byDoubt = principals.stream()
                .filter(AccessFindings::isSingleUser)
                .map(principal -> principal.substring(Names.USER.length()))
                .filter(user ->
                        !user.equals(Names.ANONYMOUS) && here.passwords(user).isEmpty())
                .collect(Collectors.partitioningBy(user -> source.mayHaveOtherLogins() || user.contains("=")));
        Set<String> withMembers = topics.image().access().values().stream()
                .filter(RoleMember.class::isInstance)
                .map(member -> Names.ROLE + ((RoleMember) member).role())
                .collect(Collectors.toSet());
        return Stream.of(
                        FindingKind.USERS_MISSING.aboutEach(
                                byDoubt.get(false),
                                "these users have ACLs at the source, but no password here",
                                name -> "run \""
                                        + ShellCommand.lograft("security user add")
                                                .argument(name)
                                        + "\", or \"lograft security user import\" for Kafka's JAAS file"),
                        FindingKind.USERS_MISSING.about(
                                principals.stream()
                                        .filter(name -> name.startsWith(Names.ROLE) && !withMembers.contains(name))
                                        .toList(),
                                "these roles have ACLs at the source, but no members here",
                                "add them with \"lograft security role add\", or let the mirror copy them with --access users"),
                        FindingKind.USERS_UNVERIFIED.about(
                                byDoubt.get(true),
                                "these users have no password here",
                                "make sure that this cluster trusts their certificates, tokens or tickets, or run \"lograft security user add\""))
                .flatMap(Function.identity());
    }

    /** At the source, any ACL closes a topic or group. Here, it takes one that allows reading or writing to open it. */
    private Stream<MirrorFinding> openResources(Collection<String> groups) {
        if (!source.isOpenWithoutAcl()) {
            return Stream.empty();
        }
        List<AccessRule> deciding = Stream.concat(
                        source.rules().stream(),
                        topics.image().access().values().stream()
                                .filter(AccessRule.class::isInstance)
                                .map(AccessRule.class::cast)
                                .filter(rule -> !rule.isDeny()
                                        && (rule.operation().includes(Operation.READ)
                                                || rule.operation() == Operation.WRITE)))
                .toList();
        Set<Resource> decided =
                deciding.stream().flatMap(rule -> covered(topics, rule)).collect(Collectors.toSet());
        List<AccessRule> ofGroups = deciding.stream()
                .filter(rule -> rule.resource().type() == Resource.Type.GROUP)
                .toList();
        return FindingKind.OPEN_AT_SOURCE.about(
                Stream.concat(
                                topics.links().keySet().stream()
                                        .map(Resource::topic)
                                        .filter(topic -> !decided.contains(topic)),
                                groups.stream()
                                        .map(Resource::group)
                                        .filter(group -> ofGroups.stream().noneMatch(rule -> rule.isAbout(group))))
                        .toList(),
                "the source has no authorizer, or sets allow.everyone.if.no.acl.found, whose value it hides. So it may let"
                        + " everybody use these, which have no ACL, while here only administrators may",
                "give their users ACLs, as in: lograft security grant USER read,write topic:NAME --group GROUP --transactional-id ID");
    }
}
