package io.lograft.it.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lograft.broker.app.remote.wiring.ObjectStoreFactory;
import io.lograft.broker.remote.azure.AzureBlobStore;
import io.lograft.broker.remote.cloud.CloudObjectStore;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreContract;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The store for Azure against Azurite. Each test has a prefix of its own in one container. */
@Tag("storage")
@Tag("azurite")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AzuriteStoreTest extends ObjectStoreContract {
    private static final List<ByteBuffer> ONE_BYTE = List.of(ByteBuffer.allocate(1));

    private final AzuriteServer server = new AzuriteServer();
    private String url;
    private CloudObjectStore store;

    @BeforeAll
    void startTheServer(@TempDir Path root) throws IOException {
        server.start(root);
    }

    @AfterAll
    void killTheServer() {
        server.kill();
    }

    @BeforeEach
    void open() {
        url = AzuriteServer.CONTAINER_URL + "/a b+ü%41&=,/" + UUID.randomUUID() + "/";
        store = AzureBlobStore.open(url, server.access());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Override
    protected ObjectStore store() {
        return store;
    }

    @Test
    void listsAndDeletesPageByPage() throws ObjectStoreException {
        List<String> keys = IntStream.range(0, ObjectStore.KEYS_MAX + 5)
                .mapToObj("t/%04d"::formatted)
                .toList();
        for (String key : keys) {
            store.put(key, ONE_BYTE);
        }

        assertThat(keysAfter("")).isEqualTo(keys.subList(0, 1_000));
        assertThat(keysAfter("t/0002")).isEqualTo(keys.subList(3, 1_003));
        assertThat(keysAfter("t/0999")).isEqualTo(keys.subList(1_000, 1_005));
        assertThat(keysAfter("t/1004")).isEmpty();
        CloudObjectStore.NamePage first = store.listNames("t/", "", Optional.empty());
        assertThat(first.names()).hasSize(1_000);
        assertThat(store.listNames("t/", "", first.next()))
                .isEqualTo(new CloudObjectStore.NamePage(
                        List.of("1000", "1001", "1002", "1003", "1004"), Optional.empty()));

        store.delete(keys.subList(0, 1_000));

        assertThat(keysAfter("")).isEqualTo(keys.subList(1_000, 1_005));
    }

    private List<String> keysAfter(String key) throws ObjectStoreException {
        return store.list("t/", key).stream().map(ObjectStore.Listed::key).toList();
    }

    @Test
    void createsAnObjectOnlyOnceEvenIfItIsEmpty() throws ObjectStoreException {
        assertThat(store.putIfAbsent("a", List.of())).isTrue();
        assertThat(store.putIfAbsent("a", ONE_BYTE)).isFalse();

        assertThat(store.get("a")).isEmpty();
        assertThat(store.get("a", 0, 1)).isEmpty();
    }

    @Test
    void aMissingContainerIsNeitherAMissingObjectNorAnEmptyListing() {
        try (ObjectStore wrong = ObjectStoreFactory.open("azure://tests/absent", server.access())) {
            for (ThrowingCallable call : List.<ThrowingCallable>of(
                    () -> wrong.get("a"),
                    () -> wrong.get("a", 1, 1),
                    () -> wrong.list("", ""),
                    () -> wrong.put("a", ONE_BYTE),
                    () -> wrong.delete(List.of("a")))) {
                ObjectStoreException failure = catchThrowableOfType(ObjectStoreException.class, call);
                assertThat(failure).hasMessageContaining("the container absent does not exist");
                assertThat(failure.kind()).isEqualTo(ObjectStoreException.Kind.UNAVAILABLE);
            }
        }
    }

    @Test
    void namesAWrongKeyOrSasAndTakesTheRightOneFromTheSameFile(@TempDir Path directory) throws Exception {
        Path keys = directory.resolve("keys");
        CloudStoreSettings access =
                CloudStoreSettings.pathStyle(server.access().endpoint(), Optional.empty(), Optional.of("file:" + keys));
        List<ByteBuffer> large = List.of(ByteBuffer.allocate(8 << 20));
        try (ObjectStore changing = ObjectStoreFactory.open(url, access)) {
            Files.writeString(keys, "hunter22".repeat(11));
            assertThatThrownBy(() -> changing.put("a", large))
                    .hasMessageContaining("the account key from remote.storage.credentials=file:" + keys + " is wrong")
                    .hasMessageNotContaining("hunter22");

            Files.writeString(keys, server.containerSas("rwdl", -1));
            assertThatThrownBy(() -> changing.list("", "")).hasMessageContaining("is wrong or has expired");

            Files.writeString(keys, server.containerSas("rwl", 1));
            changing.put("a", large);
            assertThat(changing.list("", "")).hasSize(1);
            assertThat(changing.get("a", 1, 2)).hasSize(2);
            assertThatThrownBy(() -> changing.delete(List.of("a"))).hasMessageContaining("needs the permission d");

            Files.writeString(keys, "AccountName=" + AzuriteServer.ACCOUNT + ";AccountKey=" + AzuriteServer.KEY);
            changing.delete(List.of("a"));
            assertThat(changing.list("", "")).isEmpty();
        }
    }
}
