package io.lograft.broker.access;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.access.StoredPassword;
import io.lograft.metadata.access.Subnet;
import io.lograft.model.ReplacedNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Evaluates the ACLs of one metadata image in Kafka's order: a super user is allowed, then any matching denial wins,
 * then any matching grant, and otherwise access is denied. Also looks up passwords and quotas. Immutable and pure.
 */
public final class AclEvaluator {
    /**
     * A decision and its basis.
     *
     * @param rule empty if no ACL decided
     * @param group the group of the caller's token through which that ACL applies, if any
     */
    public record AclDecision(Basis basis, Optional<AccessRule> rule, Optional<String> group) {

        public boolean isAllowed() {
            return basis == Basis.BROKER
                    || basis == Basis.SUPER_USER
                    || rule.filter(found -> !found.isDeny()).isPresent();
        }

        /** Explains the decision to operators. */
        public String reason() {
            return switch (basis) {
                case BROKER -> "brokers may do everything";
                case BLOCKED -> "the user is blocked";
                case SUPER_USER -> "the user is among super.users";
                case RULES ->
                    rule.map(found -> "by the ACL \"" + found + "\"").orElse("no ACL allows it")
                            + group.map(name -> ", through " + Names.GROUP + name)
                                    .orElse("");
            };
        }
    }

    /** The basis of a decision, in order of precedence. */
    public enum Basis {
        BROKER,
        BLOCKED,
        SUPER_USER,
        RULES
    }

    private static final String EVERY_USER = Names.USER + Names.ANY;
    private static final Pattern TOPIC_SUBJECT = Pattern.compile("(?s)(?<context>:\\.[^:]*:)?(?<topic>.+)-(key|value)");

    private final Set<String> superUsers;
    private final Map<Resource, List<AccessRule>> rules = new HashMap<>();
    private final Map<String, Subnet> subnetsByHost = new HashMap<>();
    private final Set<Integer> prefixLengths = new TreeSet<>();
    private final RoleMemberships roles;
    private final Map<String, List<StoredPassword>> passwords = new HashMap<>();
    private final Set<String> blocked = new HashSet<>();
    private final NamedProducerAcls producerNames;
    private final Map<Quota.Kind, Map<Quota.Owner, Quota>> quotas = new EnumMap<>(Quota.Kind.class);

    /** Indexes the entries. Super users are given by name. */
    public AclEvaluator(Collection<AccessEntry> entries, Set<String> superUsers) {
        this.superUsers = Set.copyOf(superUsers);
        BuiltInRoles.RULES.forEach(this::add);
        List<RoleMember> members = new ArrayList<>();
        for (AccessEntry entry : entries) {
            switch (entry) {
                case AccessRule rule -> add(rule);
                case RoleMember member -> members.add(member);
                case StoredPassword password ->
                    passwords
                            .computeIfAbsent(password.user(), none -> new ArrayList<>())
                            .add(password);
                case BlockedUser block -> blocked.add(block.user());
                case Quota quota ->
                    quotas.computeIfAbsent(quota.kind(), none -> new HashMap<>())
                            .put(quota.owner(), quota);
            }
        }
        roles = new RoleMemberships(members);
        producerNames = new NamedProducerAcls(this, allRules());
    }

    private void add(AccessRule rule) {
        Resource resource = rule.resource();
        rules.computeIfAbsent(resource, none -> new ArrayList<>()).add(rule);
        if (!rule.host().equals(Names.ANY)) {
            Subnet.parse(rule.host()).ifPresent(subnet -> subnetsByHost.put(rule.host(), subnet));
        }
        if (rule.isPrefix()) {
            prefixLengths.add(resource.name().length());
        }
    }

    public AclDecision decide(CallerIdentity who, Operation operation, Resource resource) {
        if (who.isBroker()) {
            return new AclDecision(Basis.BROKER, Optional.empty(), Optional.empty());
        }
        if (isBlocked(who)) {
            return new AclDecision(Basis.BLOCKED, Optional.empty(), Optional.empty());
        }
        if (isSuperUser(who)) {
            return new AclDecision(Basis.SUPER_USER, Optional.empty(), Optional.empty());
        }
        if (operation == Operation.CREATE && resource.type() == Resource.Type.TOPIC) {
            // As in Kafka, create on the cluster is good for every topic.
            AclDecision ofCluster = decide(who, operation, Resource.CLUSTER);
            if (ofCluster.isAllowed()) {
                return ofCluster;
            }
        }
        Optional<Subnet> address = addressOf(who);
        Optional<AccessRule> deciding = Stream.concat(rulesFor(resource, operation), rulesOfTopic(resource, operation))
                .filter(rule -> isFor(rule, who) && isFrom(rule, address) && covers(rule, operation))
                .max(Comparator.comparing(AccessRule::isDeny));
        return new AclDecision(
                Basis.RULES, deciding, deciding.flatMap(rule -> roles.groupThatGives(who, rule.principal())));
    }

    /**
     * Returns whether the broker may go on copying records between two topics for a stored identity, as for dead letters.
     *
     * <p>Nothing tells the broker when that user leaves a group. So a copy that needs a group's rights must be one that
     * the group could have set up alone, and it is the group's copy from then on. A user cannot combine the group's right
     * to read with a topic of their own, or with one that is open to all users.
     */
    public boolean mayKeepCopying(CallerIdentity stored, String source, String target) {
        if (!allows(stored, Operation.READ, source)) {
            return false;
        }
        return stored.groups().isEmpty()
                || mayCopy(stored.with(TokenGroups.NONE), source, target)
                || stored.groups().names().stream()
                        .map(group -> CallerIdentity.anyMemberOf(TokenGroups.of(List.of(group)), stored.host()))
                        .anyMatch(member -> mayCopy(member, source, target) && writesByRole(member, target));
    }

    private boolean mayCopy(CallerIdentity who, String source, String target) {
        return allows(who, Operation.READ, source) && allows(who, Operation.WRITE, target);
    }

    private boolean writesByRole(CallerIdentity who, String topic) {
        return rulesFor(Resource.topic(topic), Operation.WRITE)
                .anyMatch(
                        rule -> roles.has(who, rule.principal()) && isFrom(rule, who) && covers(rule, Operation.WRITE));
    }

    private boolean allows(CallerIdentity who, Operation operation, String topic) {
        return decide(who, operation, Resource.topic(topic)).isAllowed();
    }

    /**
     * The rules about a topic also count for its subjects, TOPIC-key and TOPIC-value. In another context than the default
     * one they allow no change, or a producer could escape its subject's compatibility level in a context of its own.
     */
    private Stream<AccessRule> rulesOfTopic(Resource resource, Operation operation) {
        if (resource.type() != Resource.Type.SUBJECT) {
            return Stream.empty();
        }
        Matcher subject = TOPIC_SUBJECT.matcher(resource.name());
        return subject.matches()
                ? rulesFor(Resource.topic(subject.group("topic")), operation)
                        .filter(rule ->
                                subject.group("context") == null || rule.isDeny() || operation == Operation.DESCRIBE)
                : Stream.empty();
    }

    /**
     * A replaced topic has the records of its former name, so it has that name's rules. Of those about its new name, the denials
     * count, and the grants that spell it out. A grant of {@code salaries-*} must not reach what was written to {@code salaries}.
     */
    private Stream<AccessRule> rulesFor(Resource resource, Operation operation) {
        String name = resource.name();
        if (resource.type() != Resource.Type.TOPIC
                || operation == Operation.CREATE
                || !ReplacedNames.isReplaced(name)) {
            return rulesAbout(resource);
        }
        String former = ReplacedNames.formerName(name);
        Stream<AccessRule> ofLongerNames = !ReplacedNames.mayBeCut(former)
                ? Stream.empty()
                : allRules()
                        .filter(rule -> rule.isDeny()
                                && rule.resource().type() == Resource.Type.TOPIC
                                && rule.resource().name().startsWith(former));
        return Stream.of(
                        rulesAbout(Resource.topic(former)),
                        rulesAbout(resource)
                                .filter(rule -> rule.isDeny() || rule.resource().equals(resource)),
                        ofLongerNames)
                .flatMap(Function.identity());
    }

    Stream<AccessRule> rulesAbout(Resource resource) {
        String name = resource.name();
        Stream<String> beginnings = prefixLengths.stream()
                .filter(length -> length < name.length())
                .map(length -> name.substring(0, length));
        return Stream.concat(Stream.of(name, Names.ANY), beginnings)
                .flatMap(each -> rules.getOrDefault(new Resource(resource.type(), each), List.of()).stream())
                .filter(rule -> rule.isAbout(resource));
    }

    boolean isFor(AccessRule rule, CallerIdentity who) {
        String principal = rule.principal();
        return principal.equals(EVERY_USER) || principal.equals(who.principal()) || roles.has(who, principal);
    }

    boolean isFrom(AccessRule rule, CallerIdentity who) {
        return isFrom(rule, addressOf(who));
    }

    private boolean isFrom(AccessRule rule, Optional<Subnet> address) {
        Subnet subnet = subnetsByHost.get(rule.host());
        return subnet == null
                ? rule.host().equals(Names.ANY)
                : address.filter(subnet::contains).isPresent();
    }

    /** A cluster whose ACLs name no host is spared the parsing. */
    private Optional<Subnet> addressOf(CallerIdentity who) {
        return subnetsByHost.isEmpty() ? Optional.empty() : Subnet.ofAddress(who.host());
    }

    static boolean covers(AccessRule rule, Operation operation) {
        if (rule.isDeny()) {
            return rule.operation().includes(operation);
        }
        // Otherwise operators could grant themselves access to the records.
        boolean isWithheld =
                operation == Operation.ALTER_ACCESS && rule.principal().equals(BuiltInRoles.OPERATOR);
        return rule.operation().implies(operation) && !isWithheld;
    }

    /** Returns the ACLs that apply to this caller from some host, also those of the built-in roles. */
    public List<AccessRule> rulesOf(CallerIdentity who) {
        return allRules().filter(rule -> isFor(rule, who)).toList();
    }

    Stream<AccessRule> allRules() {
        return rules.values().stream().flatMap(List::stream);
    }

    /**
     * Returns whether this is a super user. A token or Kerberos ticket never is, because its issuer chooses the names
     * and may have its own "admin".
     */
    public boolean isSuperUser(CallerIdentity who) {
        boolean isNamedByOthers =
                who.proof() == CallerIdentity.Proof.TOKEN || who.proof() == CallerIdentity.Proof.TICKET;
        return superUsers.contains(who.name()) && !isNamedByOthers && !who.isAnonymous();
    }

    boolean isBlocked(CallerIdentity who) {
        return blocked.contains(who.name());
    }

    /** Returns the user's stored passwords, one for each SCRAM mechanism. */
    public List<StoredPassword> passwords(String user) {
        return Collections.unmodifiableList(passwords.getOrDefault(user, List.of()));
    }

    public RoleMemberships roles() {
        return roles;
    }

    /** The ACLs on the names of producers. */
    public NamedProducerAcls producerNames() {
        return producerNames;
    }

    /** Returns the most specific quota among Kafka's eight precedence levels. */
    Optional<Quota> quota(Quota.Kind kind, String user, String clientId) {
        Map<Quota.Owner, Quota> byOwner = quotas.get(kind);
        if (byOwner == null) {
            return Optional.empty();
        }
        for (String userPart : List.of(user, Quota.Owner.EACH, "")) {
            for (String clientPart : List.of(clientId.isEmpty() ? Quota.Owner.EACH : clientId, Quota.Owner.EACH, "")) {
                Quota found = byOwner.get(new Quota.Owner(userPart, clientPart));
                if (found != null) {
                    return Optional.of(found);
                }
            }
        }
        return Optional.empty();
    }
}
