package io.lograft.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.model.ReplacedNames;
import io.lograft.model.TopicId;
import java.net.InetAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclEvaluatorTest {
    private static final CallerIdentity ALICE = TestAccess.user("alice");
    private static final Resource ORDERS = Resource.topic("orders");

    @Test
    @Tag("slow")
    void decidesAsKafkasAuthorizerDoes() throws Exception {
        Random random = new Random(15);
        List<Operation> operations = List.copyOf(EnumSet.range(Operation.ALL, Operation.IDEMPOTENT_WRITE));
        List<String> names = List.of("a", "ab", "abc", "b", "*");
        RequestContext alice = new RequestContext(
                new RequestHeader(ApiKeys.FETCH, (short) 12, "", 0),
                "",
                InetAddress.ofLiteral(ALICE.host()),
                new KafkaPrincipal("User", "alice"),
                new ListenerName("any"),
                SecurityProtocol.SSL,
                ClientInformation.EMPTY,
                false);
        int allowed = 0;
        for (int round = 0; round < 300; round++) {
            List<AccessRule> rules = Stream.generate(() -> new AccessRule(
                            pick(random, List.of("User:alice", "User:bob", "User:*", "user:alice")),
                            pick(random, List.of("*", "10.0.0.1", "10.0.0.2")),
                            pick(random, operations),
                            Resource.group(pick(random, names)),
                            random.nextBoolean(),
                            random.nextInt(3) == 0))
                    .limit(20)
                    .distinct()
                    .toList();
            AclEvaluator rights = rights(rules.toArray(AccessEntry[]::new));
            StandardAuthorizer kafka = kafkaWith(rules);
            for (Operation operation : operations.subList(1, operations.size())) {
                String name = pick(random, names.subList(0, 4));
                Action action = new Action(
                        AclOperation.valueOf(operation.name()),
                        new ResourcePattern(ResourceType.GROUP, name, PatternType.LITERAL),
                        1,
                        false,
                        false);
                boolean isAllowed = kafka.authorize(alice, List.of(action)).getFirst() == AuthorizationResult.ALLOWED;
                assertThat(rights.decide(ALICE, operation, Resource.group(name)).isAllowed())
                        .as("%s %s by %s", operation, name, rules)
                        .isEqualTo(isAllowed);
                allowed += isAllowed ? 1 : 0;
            }
        }
        assertThat(allowed).isBetween(300, 2_700);
    }

    private static StandardAuthorizer kafkaWith(List<AccessRule> rules) {
        StandardAuthorizer kafka = new StandardAuthorizer();
        kafka.configure(Map.of());
        kafka.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        rules.forEach(rule -> kafka.addAcl(
                Uuid.randomUuid(),
                new StandardAcl(
                        ResourceType.GROUP,
                        rule.resource().name(),
                        rule.isPrefix() ? PatternType.PREFIXED : PatternType.LITERAL,
                        rule.principal(),
                        rule.host(),
                        AclOperation.valueOf(rule.operation().name()),
                        rule.isDeny() ? AclPermissionType.DENY : AclPermissionType.ALLOW)));
        kafka.completeInitialLoad();
        return kafka;
    }

    @ParameterizedTest
    @CsvSource({
        "admin, read, orders, true",
        "admin, alter-access, cluster, true",
        "operator, alter, cluster, true",
        "operator, delete, orders, true",
        "operator, describe-configs, orders, true",
        "operator, read, orders, false",
        "operator, alter-access, cluster, false",
        "viewer, describe, group:g, true",
        "viewer, read, orders, false",
        "viewer, alter, cluster, false",
        "other, describe, orders, false"
    })
    void builtInRoles(String role, String operation, String resource, boolean isAllowed) {
        assertThat(rights(new RoleMember(role, "alice"))
                        .decide(ALICE, Operation.parse(operation), Resource.parse(resource))
                        .isAllowed())
                .isEqualTo(isAllowed);
    }

    @Test
    void aSuperUserIsAboveRulesButNotAboveABlockAndNeverByToken() {
        AclEvaluator denying =
                rights(AccessRule.allow("*", Operation.ALL, "orders").denying());
        CallerIdentity admin = TestAccess.user("admin");
        assertThat(denying.decide(admin, Operation.READ, ORDERS).isAllowed()).isTrue();
        assertThat(rights().decide(
                                CallerIdentity.withoutExpiry("admin", CallerIdentity.Proof.TOKEN, ""),
                                Operation.READ,
                                ORDERS)
                        .isAllowed())
                .isFalse();
        assertThat(rights(new BlockedUser("admin"))
                        .decide(admin, Operation.READ, ORDERS)
                        .isAllowed())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "::1, 0:0:0:0:0:0:0:1, true",
        "[2001:DB8::1], 2001:db8:0:0:0:0:0:1, true",
        "::ffff:10.0.0.1, 10.0.0.1, true",
        "010.000.000.001, 10.0.0.1, true",
        "fe80::1, fe80:0:0:0:0:0:0:1%2, true",
        "fe80::1%absent0, fe80:0:0:0:0:0:0:1%2, true",
        "172.16.0.0/12, 172.15.255.255, false",
        "172.16.0.0/12, 172.16.0.0, true",
        "172.16.0.0/12, 172.31.255.255, true",
        "172.16.0.0/12, 172.32.0.0, false",
        "10.1.2.3/8, 10.9.9.9, true",
        "10.0.0.1/32, 10.0.0.0, false",
        "0.0.0.0/0, 255.255.255.255, true",
        "0.0.0.0/0, ::1, false",
        "::/0, 10.0.0.1, false",
        "::ffff:10.0.0.0/104, 10.9.9.9, true",
        "2001:db8::/65, 2001:db8:0:0:7fff:0:0:1, true",
        "2001:db8::/65, 2001:db8:0:0:8000:0:0:0, false",
        "fe80::/10, fe80:0:0:0:0:0:0:1%eth0, true",
        "localhost, 127.0.0.1, false"
    })
    void anAddressOrSubnetCountsHoweverItIsWritten(String host, String client, boolean matches) {
        AccessRule anywhere = AccessRule.allow("alice", Operation.READ, "orders");
        CallerIdentity relayed = CallerIdentity.parse(ALICE.at(client).text());
        assertThat(rights(anywhere.from(host))
                        .decide(relayed, Operation.READ, ORDERS)
                        .isAllowed())
                .isEqualTo(matches);
        assertThat(rights(anywhere, anywhere.from(host).denying())
                        .decide(relayed, Operation.READ, ORDERS)
                        .isAllowed())
                .isEqualTo(!matches);
    }

    @Test
    void aDenialThatCanNeverMatchIsANearMiss() {
        AccessRule anywhere = AccessRule.allow("alice", Operation.READ, "orders");
        AclEvaluator rights = rights(anywhere, anywhere.from("localhost").denying());
        assertThat(new AclNearMissFinder(rights, ALICE, Operation.READ, ORDERS).find())
                .singleElement()
                .asString()
                .contains("can never match");
    }

    @ParameterizedTest
    @CsvSource({
        "Alice, read, orders, upper and lower case",
        "CN=alice, read, orders, has CN=",
        "Role:shop, read, orders, a role that alice does not have",
        "alice, write, orders, does not include read",
        "alice, read, order, is not a prefix",
        "alice, read, group:orders, another resource type",
        "alice, read, Orders, upper and lower case"
    })
    void aNearMissNamesItsOneDifference(String who, String operation, String resource, String difference) {
        AclEvaluator rights = rights(
                AccessRule.allow(who, Operation.parse(operation), resource),
                AccessRule.allow("bob", Operation.READ, "orders"),
                AccessRule.allow("alice", Operation.READ, "other"));
        assertThat(new AclNearMissFinder(rights, ALICE, Operation.READ, ORDERS).find())
                .singleElement()
                .asString()
                .contains(difference);
    }

    @Test
    void theMostParticularOfEightQuotasCounts() {
        List<Quota> levels = Stream.of("alice,app", "alice,*", "alice,", "*,app", "*,*", "*,", ",app", ",*")
                .map(level -> level.replace("*", Quota.Owner.EACH).split(",", -1))
                .map(parts -> new Quota(new Quota.Owner(parts[0], parts[1]), Quota.Kind.PRODUCER_BYTE_RATE, 1))
                .toList();
        for (int first = 0; first < levels.size(); first++) {
            assertThat(rights(levels.subList(first, levels.size()).toArray(Quota[]::new))
                            .quota(Quota.Kind.PRODUCER_BYTE_RATE, "alice", "app"))
                    .contains(levels.get(first));
        }
    }

    /** Whatever the ACLs are, a rename gives nobody a right, unless an ACL spells the new name out. */
    @Test
    void aReplacedTopicAllowsNothingThatItsFormerNameDenies() {
        Random random = new Random(16);
        String longName = "s".repeat(230);
        int allowedCount = 0;
        for (int round = 0; round < 3_000; round++) {
            List<String> names = List.of("salaries", "salaries-", "sal", "salaries-r", "*", longName, "ss");
            AccessEntry[] rules = Stream.generate(() -> new AccessRule(
                            "User:alice",
                            "*",
                            pick(random, List.of(Operation.ALL, Operation.READ, Operation.DESCRIBE)),
                            Resource.topic(pick(random, names)),
                            random.nextBoolean(),
                            random.nextInt(3) == 0))
                    .limit(4)
                    .toArray(AccessEntry[]::new);
            AclEvaluator rights = rights(rules);
            String former = pick(random, List.of("salaries", longName));
            String replaced = ReplacedNames.of(former, new TopicId(1, random.nextLong()), 1);
            for (Operation operation : List.of(Operation.READ, Operation.DESCRIBE, Operation.DELETE)) {
                if (rights.decide(ALICE, operation, Resource.topic(replaced)).isAllowed()) {
                    allowedCount++;
                    assertThat(rights.decide(ALICE, operation, Resource.topic(former))
                                    .isAllowed())
                            .as("%s on %s by %s", operation, former, List.of(rules))
                            .isTrue();
                }
            }
        }
        assertThat(allowedCount).isGreaterThan(500);
    }

    private static AclEvaluator rights(AccessEntry... entries) {
        return new AclEvaluator(List.of(entries), Set.of("admin"));
    }

    private static <T> T pick(Random random, List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
