package io.lograft.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.SecurityMode;
import io.lograft.cli.broker.MetadataQuorumRestorer.RestoredAccess;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataQuorumRestorerTest {
    @Test
    void reportsTheUsersThatTheMetadataAdmit() {
        List<AccessEntry> entries = new ArrayList<>(StoredPassword.ofEachMechanism("alice", "secret"));
        entries.add(new BlockedUser("mallory"));
        entries.add(AccessRule.allow("alice", Operation.READ, "orders"));

        assertThat(MetadataQuorumRestorer.accessIn(entries, SecurityMode.OPEN))
                .contains(new RestoredAccess(List.of("alice"), List.of("mallory"), 1));
        assertThat(MetadataQuorumRestorer.accessIn(List.of(), SecurityMode.REQUIRED))
                .isPresent();
        assertThat(MetadataQuorumRestorer.accessIn(List.of(), SecurityMode.OPEN))
                .isEmpty();
    }
}
