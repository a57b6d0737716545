package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.RoleMember;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MirroredAclsTest {
    private static final AccessRule ALL_READ = AccessRule.allow("*", Operation.READ, "topic:pay");
    private static final AccessRule TEMPS_READ = AccessRule.allow("Role:temps", Operation.READ, "topic:pay");

    @Test
    void aDenialToARoleWithoutMembersHereIsRefused() {
        List<RoleMember> others = List.of(new RoleMember("staff", "User:tom"));

        assertThatThrownBy(() -> MirroredAcls.of(acls(ALL_READ, TEMPS_READ.denying()), List.copyOf(others)))
                .hasMessageContaining("no members here: Role:temps")
                .hasMessageContaining("security role add");
    }

    @Test
    void aDenialToARoleWithMembersIsCopiedFirstAndNamed() {
        MirroredAcls copied =
                MirroredAcls.of(acls(ALL_READ, TEMPS_READ.denying()), List.of(new RoleMember("temps", "User:tom")));

        assertThat(copied.rules()).containsExactly(TEMPS_READ.denying(), ALL_READ);
        assertThat(copied.notes()).singleElement().asString().endsWith("have these roles: Role:temps");
    }

    @Test
    void aRoleThatIsOnlyAllowedSomethingIsNamed() {
        assertThat(MirroredAcls.of(acls(TEMPS_READ), List.of()).notes())
                .singleElement()
                .asString()
                .endsWith("Role:temps");
    }

    @Test
    void aDenialThatHasNoFormHereIsRefused() {
        SourceClusterClient.Acls acls =
                new SourceClusterClient.Acls(List.of(ALL_READ), List.of("odd"), List.of("odd"), true);

        assertThatThrownBy(() -> MirroredAcls.of(acls, List.of())).hasMessageContaining("have no form here: odd");
    }

    @Test
    void aDenialToAGroupOrAHostNameIsRefusedUnlessItIsHereAlready() {
        AccessRule toGroup = new AccessRule("Group:temps", "*", Operation.READ, ALL_READ.resource(), false, true);
        for (AccessRule denial : List.of(toGroup, ALL_READ.denying().from("kiosk"))) {
            assertThatThrownBy(() -> MirroredAcls.of(acls(ALL_READ, denial), List.of()))
                    .hasMessageContaining("can never match");
            assertThat(MirroredAcls.of(acls(ALL_READ, denial), List.of(denial)).notes())
                    .singleElement()
                    .asString()
                    .contains("have no effect");
        }
    }

    @Test
    void aDenialToASubnetIsCopied() {
        AccessRule denial = ALL_READ.denying().from("10.0.0.0/8");
        assertThat(MirroredAcls.of(acls(ALL_READ, denial), List.of()))
                .isEqualTo(new MirroredAcls(List.of(denial, ALL_READ), List.of()));
    }

    @Test
    void aclsOnTheClusterStayBehind() {
        MirroredAcls copied = MirroredAcls.of(acls(AccessRule.allow("eve", Operation.ALTER, "cluster")), List.of());

        assertThat(copied.rules()).isEmpty();
        assertThat(copied.notes()).singleElement().asString().contains("User:eve");
    }

    private static SourceClusterClient.Acls acls(AccessRule... rules) {
        return new SourceClusterClient.Acls(List.of(rules), List.of(), List.of(), true);
    }
}
