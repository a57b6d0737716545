package io.lograft.broker.api.access;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.proto.v1.AdminServiceGrpc;
import org.junit.jupiter.api.Test;

class RpcRulesTest {
    @Test
    void aMethodWithoutARuleIsRefusedEvenToASuperUser() {
        RpcRule<?, ?> rule = RpcRules.of(AdminServiceGrpc.getDrainBrokerMethod().toBuilder()
                .setFullMethodName("lograft.v1.AdminService/New")
                .build());
        assertThatThrownBy(() -> rule.admit(new TestAccess(SecurityMode.REQUIRED).caller("admin", "")))
                .hasMessageContaining("has no rule");
    }
}
