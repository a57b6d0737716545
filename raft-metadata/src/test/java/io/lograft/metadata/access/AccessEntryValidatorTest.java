package io.lograft.metadata.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessEntryValidatorTest {
    private static final AccessRule READ = AccessRule.allow("alice", Operation.READ, "orders");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost",
                "10.0.0.*",
                "10.0.0.256",
                "10.0.0.1:9092",
                "10.0.0.1,10.0.0.2",
                " 10.0.0.1",
                "/10.0.0.1",
                "10.0.0.1%1",
                "10.0.0.0/",
                "10.0.0.0/33",
                "10.0.0.0/-1",
                "10.0.0.0/8/8",
                "10.0.0.0/255.0.0.0",
                "192.168/16",
                "192.168.1",
                "::/129",
                "::ffff:10.0.0.0/8",
                "*/8"
            })
    void aHostThatIsNoAddressOrSubnetIsRefused(String host) {
        assertRefusedAndReported(READ.from(host), "is not an IP address");
        assertRefusedAndReported(READ.from(host).denying(), "is not an IP address");
    }

    @ParameterizedTest
    @CsvSource({
        "Group:temps, READ, TOPIC, orders, false, a principal is",
        "user:alice, READ, TOPIC, orders, false, a principal is",
        "User:, READ, TOPIC, orders, false, a principal is",
        "Role:*, READ, TOPIC, orders, false, a principal is",
        "User:broker-1, READ, TOPIC, orders, false, do not apply to brokers",
        "User:alice, READ, TOPIC, orders-*, false, PREFIXED",
        "User:alice, READ, TOPIC, *, true, PREFIXED",
        "User:alice, READ, TOPIC, 'a,b', false, ASCII letters",
        "User:alice, ALTER, CLUSTER, production, false, kafka-cluster",
        "User:alice, WRITE, CLUSTER, kafka-cluster, false, the operations",
        "User:alice, WRITE, GROUP, billing, false, the operations",
        "User:alice, READ, SUBJECT, orders-value, false, the operations",
        "User:alice, READ, TRANSACTIONAL_ID, pay, false, the operations"
    })
    void anAclThatMatchesNothingIsRefusedIfItDenies(
            String principal, Operation operation, Resource.Type type, String name, boolean isPrefix, String why) {
        AccessRule allowing = new AccessRule(principal, "*", operation, new Resource(type, name), isPrefix, false);
        assertRefusedAndReported(allowing.denying(), why);
        assertThat(AccessEntryValidator.refusal(allowing)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "*, topic:*",
        "ANONYMOUS, topic:a.b-*",
        "Role:temps, cluster",
        "'CN=a,O=b', group:a b",
        "a:b, subject::.eu:x"
    })
    void otherDenialsPass(String who, String resources) {
        assertThat(AccessEntryValidator.refusal(
                        AccessRule.allow(who, Operation.ALL, resources).denying()))
                .isEmpty();
    }

    @Test
    void aPrincipalOrAStarIsNotTheNameOfAUser() {
        assertRefusedAndReported(new BlockedUser("User:alice"), "without 'User:'");
        assertRefusedAndReported(new RoleMember("temps", "User:alice"), "without 'User:'");
        assertRefusedAndReported(new RoleMember("Role:temps", "alice"), "without 'Role:'");
        assertRefusedAndReported(quotaOf("User:alice"), "without 'User:'");
        assertRefusedAndReported(quotaOf("*"), "default user");
        assertThat(AccessEntryValidator.neverMatching(
                        List.of(quotaOf(Quota.Owner.EACH), quotaOf(""), quotaOf("ANONYMOUS"))))
                .isEmpty();
    }

    @Test
    void aSubnetIsAValidHost() {
        assertThat(AccessEntryValidator.refusal(READ.from("10.0.0.1/32"))).isEmpty();
    }

    @Test
    void aGroupIsOnlyTheMemberOfARole() {
        assertThat(AccessEntryValidator.refusal(RoleMember.ofGroup("billing", "/billing")))
                .isEmpty();
        assertRefusedAndReported(RoleMember.ofGroup("billing", ""), "one group");
        assertRefusedAndReported(RoleMember.ofGroup("billing", "*"), "one group");
        assertRefusedAndReported(AccessRule.allow("Group:/billing", Operation.READ, "orders"), "role add");
        assertRefusedAndReported(new BlockedUser("Group:/billing"), "role add");
        assertRefusedAndReported(quotaOf("Group:/billing"), "role add");
    }

    private static Quota quotaOf(String user) {
        return new Quota(new Quota.Owner(user, "app"), Quota.Kind.PRODUCER_BYTE_RATE, 1);
    }

    private static void assertRefusedAndReported(AccessEntry entry, String why) {
        Failure refusal = AccessEntryValidator.refusal(entry).orElseThrow();
        assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(refusal.message()).contains(why);
        assertThat(AccessEntryValidator.neverMatching(List.of(READ, entry))).containsExactly(refusal.message());
    }
}
