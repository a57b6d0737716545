package io.lograft.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.SecurityMode;
import io.lograft.cli.broker.MetadataQuorumRestorer.RestoredAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataQuorumRestorerTest {
    @Test
    void aKafkaFileNamesTheDirectoryToRecoverFrom(@TempDir Path directory) throws IOException {
        Path logs = Files.createDirectory(directory.resolve("logs"));
        Path file = Files.write(
                directory.resolve("server.properties"),
                List.of(
                        "node.id=1",
                        "listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                        "controller.quorum.voters=1@localhost:9093",
                        "log.dirs=" + logs));
        MetadataQuorumRestorer.Request dryRun = new MetadataQuorumRestorer.Request(
                Optional.empty(), Optional.empty(), Optional.of(file), List.of(), true, false, false);

        assertThatThrownBy(() -> MetadataQuorumRestorer.restore(dryRun, LaterUploadFinder.MISSING, Map.of()))
                .hasMessageContainingAll(logs.toString(), "has no metadata");
    }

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
