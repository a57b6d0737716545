package io.lograft.broker.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryObjectStoreTest extends ObjectStoreContract {
    @TempDir
    Path root;

    @Override
    protected ObjectStore store() {
        return new DirectoryObjectStore(root);
    }

    @Test
    void aDiskThatIsNotMountedIsNeitherEmptyNorWrittenTo() {
        ObjectStore store = new DirectoryObjectStore(root.resolve("absent"));

        assertThatThrownBy(() -> store.list("", "")).hasMessageContaining("remote.storage.url does not exist");
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("remote.storage.url does not exist");
        assertThatThrownBy(() -> store.put("a", List.of())).hasMessageContaining("remote.storage.url does not exist");
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void otherUsersCannotReadAnObject() throws IOException, ObjectStoreException {
        store().put("hashes.backup", List.of());

        assertThat(Files.getPosixFilePermissions(root.resolve("hashes.backup")))
                .doesNotContain(PosixFilePermission.OTHERS_READ);
    }

    @Test
    void aKeyCannotLeadOutOfTheDirectory() throws IOException {
        Files.writeString(root.resolve("outside"), "x");
        ObjectStore store = new DirectoryObjectStore(Files.createDirectory(root.resolve("store")));

        assertThatThrownBy(() -> store.get("../outside")).hasMessageContaining("leads out of");
    }
}
