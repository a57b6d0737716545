package io.lograft.broker.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rename stands for the loss of the mount, and leaves an empty mount point. */
final class DirectoryStoreMountCheckTest {
    private static final String MANIFEST = "cluster/topic/0/1.manifest";
    private static final String BACKUP = "cluster/backup/metadata/1.backup";

    private final List<String> manifests = new ArrayList<>();

    @TempDir
    Path directory;

    private Path root;

    @BeforeEach
    void createMountPoint() throws IOException {
        root = Files.createDirectory(directory.resolve("share"));
    }

    @Test
    void noRequestReachesTheBareMountPointOfAStoreWithUploads() throws Exception {
        ObjectStore store = storeOf("first");
        store.put(MANIFEST, List.of());
        manifests.add(MANIFEST);
        unmount();

        assertRefused(store, "lacks the uploaded records");
        assertRefused(storeOf("a-new-broker"), "lacks the uploaded records");
        assertThat(root).isEmptyDirectory();

        mount();
        store.put(BACKUP, List.of());
    }

    @Test
    void beforeTheFirstUploadABrokerRemembersTheStoreAcrossARestart() throws Exception {
        ObjectStore store = storeOf("first");
        store.put(BACKUP, List.of());
        unmount();

        assertRefused(store, "is empty");
        assertRefused(storeOf("first"), "is empty");
    }

    @Test
    void aStoreThatAnEarlierVersionFilledIsTakenAsItIs() throws Exception {
        new DirectoryObjectStore(root).put(MANIFEST, List.of());
        manifests.add(MANIFEST);

        storeOf("first").put(BACKUP, List.of());

        assertThat(storeOf("first").list("", ""))
                .extracting(ObjectStore.Listed::key)
                .containsExactly(BACKUP, MANIFEST);
    }

    @Test
    void backupsThatAnEarlierVersionLeftInTheMountPointDoNotPassForTheStore() throws Exception {
        manifests.add(MANIFEST);
        new DirectoryObjectStore(root).put(BACKUP, List.of());

        assertRefused(storeOf("first"), "lacks the uploaded records");
    }

    @Test
    void aLostManifestOrPartitionIsNoLostMount() throws Exception {
        ObjectStore store = storeOf("first");
        store.put("cluster/topic/0/0.log", List.of());
        manifests.addAll(List.of("cluster/topic/1/1.manifest", MANIFEST));

        assertThatThrownBy(() -> store.get(MANIFEST)).matches(ObjectStoreException::isLoss);
        store.put(MANIFEST, List.of());
    }

    @Test
    void aStoreThatIsLostForGoodStartsOverAsTheMessageSays() throws Exception {
        ObjectStore store = storeOf("first");
        store.put(MANIFEST, List.of());
        manifests.add(MANIFEST);
        unmount();
        Path wanted = root.resolve("cluster/topic/0");
        assertRefused(store, "create the directory " + wanted);

        Files.createDirectories(wanted);

        store.put(BACKUP, List.of());
    }

    @Test
    void aProbeThatLeavesTheStoreEmptyIsNoUse() throws Exception {
        ObjectStore store = storeOf("first");
        store.put("cluster/probes/1", List.of());
        store.delete(List.of("cluster/probes/1"));
        assertThat(root).isEmptyDirectory();

        store.put(BACKUP, List.of());
    }

    @Test
    void anotherUrlStartsEmpty() throws Exception {
        storeOf("first").put(BACKUP, List.of());
        root = Files.createDirectory(directory.resolve("other"));

        storeOf("first").put(BACKUP, List.of());

        assertThat(root.resolve(BACKUP)).exists();
    }

    private ObjectStore storeOf(String broker) throws IOException {
        Path logs = Files.createDirectories(directory.resolve(broker));
        return new DirectoryObjectStore(
                root, new DirectoryStoreMountCheck(manifests::stream, () -> "cluster/backup/", List.of(logs)));
    }

    private void unmount() throws IOException {
        Files.move(root, directory.resolve("disk"));
        Files.createDirectory(root);
    }

    private void mount() throws IOException {
        Files.delete(root);
        Files.move(directory.resolve("disk"), root);
    }

    private static void assertRefused(ObjectStore store, String finding) {
        List<ThrowingCallable> requests = List.of(
                () -> store.put("cluster/topic/0/2.log", List.of()),
                () -> store.get(MANIFEST),
                () -> store.list("cluster/", ""),
                () -> store.delete(List.of(MANIFEST)));
        for (ThrowingCallable request : requests) {
            assertThatThrownBy(request)
                    .hasMessageContainingAll(finding, "mount its disk")
                    .matches(failure -> !ObjectStoreException.isLoss(failure));
        }
    }
}
