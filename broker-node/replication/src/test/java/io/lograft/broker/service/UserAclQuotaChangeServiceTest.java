package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class UserAclQuotaChangeServiceTest {
    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);
    private final List<MetadataCommand.AlterAccess> submitted = new ArrayList<>();
    private final CompletableFuture<MetadataCommandReply> reply = new CompletableFuture<>();
    private final UserAclQuotaChangeService changes = new UserAclQuotaChangeService(command -> {
        submitted.add((MetadataCommand.AlterAccess) command);
        return reply;
    });

    @Test
    void aNewPasswordForOneMechanismEndsTheOldPasswordOfUserAdd() {
        List<StoredPassword> old = StoredPassword.ofEachMechanism("alice", "old");
        access.put(old.toArray(AccessEntry[]::new));

        put(byKafkasTool(Scram.SHA_256, "new"));

        assertThat(submitted.getFirst().remove()).containsExactly(old.get(1));
    }

    @Test
    void hashesThatKafkasToolStoredOneByOneStayApart() {
        access.put(byKafkasTool(Scram.SHA_256, "first"), byKafkasTool(Scram.SHA_512, "second"));

        put(byKafkasTool(Scram.SHA_256, "new"));

        assertThat(submitted.getFirst().remove()).isEmpty();
    }

    @Test
    void aChangeIsAuditedBeforeItsOutcomeIsKnown() {
        put(AccessRule.allow("alice", Operation.READ, "orders"));
        assertThat(access.audited).singleElement().asString().contains("access_changed", "User:alice", "requested");

        reply.complete(MetadataCommandReply.OK);
        assertThat(access.audited).hasSize(2).last().asString().contains("access_changed", "done");
    }

    private void put(AccessEntry entry) {
        assertThat(changes.alter(access.caller("admin", ""), List.of(entry), List.of()))
                .isNotDone();
    }

    private static StoredPassword byKafkasTool(Scram scram, String password) {
        byte[] salt = new byte[26];
        return StoredPassword.of("alice", scram, 4_096, salt, scram.salted(password, salt, 4_096));
    }
}
