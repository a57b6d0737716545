package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.disk.FileSystemLogDirectory;
import io.lograft.broker.log.io.OpenFileCache;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockedLogDirectoryTest {
    private static final BrokerId BROKER = new BrokerId(3);
    private static final OpenFileCache OPEN_FILES = new OpenFileCache(64);

    @TempDir
    Path directory;

    @Test
    void knowsItsIdentityAgain() throws IOException {
        try (LockedLogDirectory storage =
                LockedLogDirectory.open(BROKER, FileSystemLogDirectory.withOwnTimer(directory, OPEN_FILES))) {
            assertThat(storage.startupState().isNew()).isTrue();
            storage.record("cluster", 7);
        }
        try (LockedLogDirectory storage =
                LockedLogDirectory.open(BROKER, FileSystemLogDirectory.withOwnTimer(directory, OPEN_FILES))) {
            assertThat(storage.startupState().isNew()).isFalse();
            assertThat(storage.startupState().brokerEpoch()).isEqualTo(7);
            assertThat(storage.clusterId()).isEqualTo("cluster");
        }
        assertThatThrownBy(() -> LockedLogDirectory.open(
                        new BrokerId(4), FileSystemLogDirectory.withOwnTimer(directory, OPEN_FILES)))
                .hasMessageContaining("belongs to broker 3");
    }

    /** Otherwise it would look like an old copy once the right metadata is back. */
    @Test
    void aStartWithOlderMetadataDoesNotLowerItsEpoch() throws IOException {
        try (LockedLogDirectory storage =
                LockedLogDirectory.open(BROKER, FileSystemLogDirectory.withOwnTimer(directory, OPEN_FILES))) {
            storage.recordUnfenced("cluster", 15);
            storage.record("cluster", 12);

            assertThat(storage.directory().identity().orElseThrow().brokerEpoch())
                    .isEqualTo(15);
        }
    }

    /** Who it belongs to, and how old it is, nobody knows: to take it for new would be to trust it. */
    @Test
    void partitionsWithoutAnIdentityAreNotTakenForANewDirectory() throws IOException {
        try (LockedLogDirectory storage =
                LockedLogDirectory.open(BROKER, FileSystemLogDirectory.withOwnTimer(directory, OPEN_FILES))) {
            storage.record("cluster", 7);
        }
        Files.createDirectory(directory.resolve("orders-0"));
        Files.delete(directory.resolve("meta.properties"));
        assertThatThrownBy(() ->
                        LockedLogDirectory.open(BROKER, FileSystemLogDirectory.withOwnTimer(directory, OPEN_FILES)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(directory + " holds partitions, but no meta.properties");
        Files.delete(directory.resolve("orders-0"));
        LockedLogDirectory.open(BROKER, FileSystemLogDirectory.withOwnTimer(directory, OPEN_FILES))
                .close();
    }
}
