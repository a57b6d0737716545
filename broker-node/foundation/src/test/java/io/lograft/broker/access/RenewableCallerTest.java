package io.lograft.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RenewableCallerTest {
    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);
    private final CallerIdentity first = token("alice", 1_000, "/billing");
    private final RenewableCaller caller =
            RenewableCaller.of(Caller.uncounted(access.authorizer, first, "", "Work", false));

    @Test
    void aRenewalReplacesTheGroupsAndTheExpiryAndKeepsTheHost() {
        List<TokenGroups> changes = new ArrayList<>();
        caller.onRightsChanged(() -> changes.add(caller.identity().groups()));

        caller.renew(CallCredential.of(token("alice", 2_000, "/billing")));
        caller.renew(CallCredential.of(token("alice", 500).at("10.9.9.9")));

        assertThat(caller.identity()).isEqualTo(token("alice", 500));
        assertThat(changes).containsExactly(TokenGroups.NONE);
    }

    @Test
    void anotherKindOfCredentialMayHaveOtherRights() {
        caller.renew(
                CallCredential.of(CallerIdentity.withoutExpiry("alice", CallerIdentity.Proof.CERTIFICATE, "10.0.0.1")));
        List<CallerIdentity.Proof> changes = new ArrayList<>();
        caller.onRightsChanged(() -> changes.add(caller.identity().proof()));

        caller.renew(CallCredential.of(token("alice", 2_000)));

        assertThat(changes).containsExactly(CallerIdentity.Proof.TOKEN);
    }

    @Test
    void anotherUserADelegateAndABrokerOfTheSameNameRenewNothing() {
        assertThat(List.of(
                        CallCredential.of(token("bob", 2_000)),
                        CallCredential.delegated(token("alice", CallerIdentity.NEVER)),
                        CallCredential.of(
                                CallerIdentity.withoutExpiry("alice", CallerIdentity.Proof.BROKER, "10.0.0.1"))))
                .noneMatch(caller::renew);

        assertThat(caller.identity()).isEqualTo(first);
    }

    private static CallerIdentity token(String user, long expiresMs, String... groups) {
        return CallerIdentity.ofToken(user, TokenGroups.of(List.of(groups)), "10.0.0.1", expiresMs);
    }
}
