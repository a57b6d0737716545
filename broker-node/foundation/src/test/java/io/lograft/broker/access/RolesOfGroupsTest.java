package io.lograft.broker.access;

import static io.lograft.broker.access.TestAccess.withToken;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The roles that a user has through the groups of a token. */
class RolesOfGroupsTest {
    private static final Resource INVOICES = Resource.topic("invoices");
    private static final AccessRule BILLING_READS = AccessRule.allow("Role:billing", Operation.READ, "invoices");

    @Test
    void aGroupsRoleDecidesAsTheSameRoleByName() {
        Random random = new Random(7);
        List<String> roles = List.of("a", "b", "c", "viewer");
        List<String> groups = List.of("/x", "x", "y, z", "a", "alice");
        List<String> principals = List.of("Role:a", "Role:b", "Role:c", "alice", "x", "*");
        int allowedCount = 0;
        for (int round = 0; round < 500; round++) {
            List<AccessEntry> rules = Stream.<AccessEntry>generate(() -> {
                        AccessRule rule = AccessRule.allow(pick(random, principals), Operation.READ, "invoices");
                        return random.nextInt(4) == 0 ? rule.denying() : rule;
                    })
                    .limit(3)
                    .toList();
            List<String> held = List.of(pick(random, groups), pick(random, groups));
            List<AccessEntry> byGroup = new ArrayList<>(rules);
            List<AccessEntry> byName = new ArrayList<>(rules);
            for (int i = 0; i < 4; i++) {
                RoleMember member = RoleMember.ofGroup(pick(random, roles), pick(random, groups));
                byGroup.add(member);
                if (held.contains(member.group().orElseThrow())) {
                    byName.add(new RoleMember(member.role(), "alice"));
                }
            }
            CallerIdentity alice = withToken("alice", held.toArray(String[]::new));
            for (Operation operation : List.of(Operation.READ, Operation.DESCRIBE)) {
                boolean isAllowed = new AclEvaluator(byGroup, Set.of())
                        .decide(alice, operation, INVOICES)
                        .isAllowed();
                assertThat(isAllowed)
                        .as("%s with %s under %s", operation, held, byGroup)
                        .isEqualTo(new AclEvaluator(byName, Set.of())
                                .decide(withToken("alice"), operation, INVOICES)
                                .isAllowed());
                allowedCount += isAllowed ? 1 : 0;
            }
        }
        assertThat(allowedCount).isBetween(200, 800);
    }

    private static String pick(Random random, List<String> all) {
        return all.get(random.nextInt(all.size()));
    }

    @Test
    void neitherAGroupNorAUserGetsARoleByItsName() {
        AclEvaluator acls = new AclEvaluator(
                List.of(BILLING_READS, RoleMember.ofGroup("billing", "/billing"), new RoleMember("billing", "bob")),
                Set.of("admin"));

        assertThat(List.of(
                        withToken("eve", "admin", "billing", "Role:billing", "bob"), TestAccess.user("Group:/billing")))
                .noneMatch(who -> acls.decide(who, Operation.READ, INVOICES).isAllowed());
    }

    @Test
    void anExplanationNamesTheGroupThatHasTheRole() {
        AclEvaluator acls = new AclEvaluator(
                List.of(BILLING_READS, RoleMember.ofGroup("billing", "/billing"), new RoleMember("own", "alice")),
                Set.of());
        CallerIdentity alice = withToken("alice", "/billing");

        assertThat(acls.decide(alice, Operation.READ, INVOICES).reason()).endsWith("through Group:/billing");
        assertThat(acls.roles().describe(alice)).containsExactly("billing (through Group:/billing)", "own");
        assertThat(new AclNearMissFinder(acls, withToken("alice", "billing"), Operation.READ, INVOICES).find())
                .singleElement()
                .asString()
                .contains("Group:/billing");
    }

    @Test
    void theCacheOfDecisionsTellsTwoTokensOfOneUserApart() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(BILLING_READS, RoleMember.ofGroup("billing", "/billing"));

        assertThat(caller(access, withToken("alice", "/billing")).authorize(Operation.READ, INVOICES))
                .isEmpty();
        assertThat(caller(access, withToken("alice", "/sales")).authorize(Operation.READ, INVOICES))
                .isPresent();
        assertThat(access.audited.getFirst()).contains("Role:billing", "through Group:/billing");
    }

    @Test
    void onlyGroupsWithARoleAreStored() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(RoleMember.ofGroup("billing", "a, ü+%"));
        Caller caller = caller(access, withToken("alice,b", "a, ü+%", "/sales"));

        assertThat(CallerIdentity.parse(caller.patternReader())).isEqualTo(withToken("alice,b", "a, ü+%"));
    }

    @Test
    void aLastingCopyNeedsBothRightsFromTheUserOrFromOneGroup() {
        AclEvaluator acls = new AclEvaluator(
                List.of(
                        BILLING_READS,
                        AccessRule.allow("Role:billing", Operation.WRITE, "billing-letters"),
                        AccessRule.allow("Role:lab", Operation.WRITE, "lab-letters"),
                        AccessRule.allow("*", Operation.ALL, "scratch"),
                        AccessRule.allow("alice", Operation.ALL, "topic:alice*"),
                        AccessRule.allow("Role:temps", Operation.READ, "topic:*")
                                .denying(),
                        RoleMember.ofGroup("billing", "/billing"),
                        RoleMember.ofGroup("lab", "/lab"),
                        RoleMember.ofGroup("temps", "/temps")),
                Set.of());
        CallerIdentity alice = withToken("alice", "/billing", "/lab");

        assertThat(acls.mayKeepCopying(alice, "invoices", "billing-letters")).isTrue();
        assertThat(acls.mayKeepCopying(alice, "alice", "alice-letters")).isTrue();
        assertThat(acls.mayKeepCopying(alice, "invoices", "alice-letters")).isFalse();
        assertThat(acls.mayKeepCopying(alice, "invoices", "scratch")).isFalse();
        assertThat(acls.mayKeepCopying(alice, "invoices", "lab-letters")).isFalse();
        assertThat(acls.mayKeepCopying(alice, "alice", "billing-letters")).isFalse();
        assertThat(acls.mayKeepCopying(withToken("alice", "/temps"), "alice", "alice-letters"))
                .isFalse();
    }

    private static Caller caller(TestAccess access, CallerIdentity who) {
        return Caller.uncounted(access.authorizer, who, "", "Test", false);
    }
}
