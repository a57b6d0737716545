package io.lograft.cli.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.OwnerOnlyFileWriter;
import io.lograft.cli.broker.MetadataQuorumRestorer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataBackupCommandsTest {
    @Test
    void onlyItsOwnerCanReadABackupEvenIfItReplacesAnOpenOne(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("metadata.backup"), "former");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        OwnerOnlyFileWriter.write(file, new byte[] {1});

        assertThat(file).hasBinaryContent(new byte[] {1});
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(directory.toFile().list()).containsExactly("metadata.backup");
    }

    @Test
    void aRestoreNamesItsUsersAndHasAccessRepairedBeforeTheResume() {
        MetadataQuorumRestorer.RestoredAccess access =
                new MetadataQuorumRestorer.RestoredAccess(List.of("alice", "bob"), List.of(), 3);
        MetadataQuorumRestorer.Restored founded = new MetadataQuorumRestorer.Restored(
                Path.of("backup"),
                false,
                "id",
                7,
                Instant.parse("2026-01-02T03:04:05Z"),
                1,
                true,
                2,
                Optional.of(access),
                Optional.empty());

        assertThat(String.join("\n", MetadataBackupCommands.warning(access)))
                .contains("get it back", "alice, bob", "blocked users: none", "ACLs: 3");
        assertThat(String.join("\n", MetadataBackupCommands.nextSteps(founded)))
                .containsSubsequence(
                        "deletions are paused",
                        "3. repeat",
                        "2026-01-02T03:04:05Z",
                        "access_changed",
                        "4. lograft metadata resume",
                        "5. if a broker is gone for good",
                        "lograft broker replace",
                        "6. lograft metadata add-voter",
                        "lograft kafka import",
                        "offsets of their groups",
                        "delete each queue that was created since",
                        "longer retentions",
                        "topic restore",
                        "lograft schema config --mode READWRITE",
                        "12. lograft metadata resume-deletions");
    }

    @Test
    void aRestoreFromBeforeTheFirstSchemaSaysHowToGetTheSchemasBack() {
        MetadataQuorumRestorer.Restored founded = new MetadataQuorumRestorer.Restored(
                Path.of("backup"), false, "id", 7, Instant.EPOCH, 1, false, 2, Optional.empty(), Optional.empty());

        assertThat(MetadataBackupCommands.registryWarning(founded).orElseThrow())
                .contains("their records cannot be decoded");
        assertThat(MetadataBackupCommands.nextSteps(founded).toString())
                .contains("before you start producers", "lograft schema import --from-logs");
    }

    @Test
    void aRestoreOfTheNewestMetadataHasNothingToRepeat() {
        MetadataQuorumRestorer.Restored founded = new MetadataQuorumRestorer.Restored(
                Path.of("metadata-copy"),
                true,
                "id",
                7,
                Instant.EPOCH,
                1,
                false,
                2,
                Optional.empty(),
                Optional.empty());

        assertThat(MetadataBackupCommands.nextSteps(founded).toString())
                .contains("lograft schema config --mode READWRITE", "7. lograft metadata resume-deletions")
                .doesNotContain("import", "repeat");
    }
}
