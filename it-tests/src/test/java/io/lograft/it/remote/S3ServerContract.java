package io.lograft.it.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.remote.wiring.ObjectStoreFactory;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreContract;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.testing.TestSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The store for S3 against a real server. Each test has a prefix of its own in one bucket. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class S3ServerContract extends ObjectStoreContract {
    private final S3Server server;
    private ObjectStore store;

    S3ServerContract(S3Program program) {
        server = new S3Server(program);
    }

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
        store = ObjectStoreFactory.open(S3Server.URL + "/a b+ü/" + UUID.randomUUID() + "/", server.access());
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
        List<String> keys = IntStream.range(0, TestSize.of(20, ObjectStore.KEYS_MAX + 50))
                .mapToObj("t/%04d"::formatted)
                .toList();
        for (String key : keys) {
            store.put(key, List.of(ByteBuffer.allocate(1)));
        }

        List<String> listed = new ArrayList<>();
        for (List<ObjectStore.Listed> page = store.list("t/", "");
                !page.isEmpty();
                page = store.list("t/", listed.getLast())) {
            List<String> found = page.stream().map(ObjectStore.Listed::key).toList();
            listed.addAll(found);
            store.delete(found);
        }

        assertThat(listed).isEqualTo(keys);
        assertThat(store.list("", "")).isEmpty();
    }

    @Test
    void namesAWrongBucket() {
        try (ObjectStore wrong = ObjectStoreFactory.open("s3://absent", server.access())) {
            assertThatThrownBy(() -> wrong.get("a")).hasMessageContaining("the bucket absent does not exist");
        }
    }

    @Test
    void namesAWrongKeyAndTakesTheRightOneFromTheSameFile(@TempDir Path directory) throws Exception {
        Path keys = directory.resolve("keys");
        CloudStoreSettings access =
                CloudStoreSettings.pathStyle(server.access().endpoint(), Optional.empty(), Optional.of("file:" + keys));
        List<ByteBuffer> large = List.of(ByteBuffer.allocate(8 << 20));
        try (ObjectStore changing = ObjectStoreFactory.open(S3Server.URL + "/keys", access)) {
            Files.writeString(keys, "unknown:hunter22");
            assertThatThrownBy(() -> changing.list("", "")).hasMessageContaining("does not know the access key");

            Files.writeString(keys, S3Server.ACCESS_KEY + ":hunter22");
            assertThatThrownBy(() -> changing.put("a", large))
                    .hasMessageContaining("the secret key from remote.storage.credentials=file:" + keys + " is wrong")
                    .hasMessageNotContaining("hunter22");

            Files.writeString(keys, S3Server.ACCESS_KEY + ":" + S3Server.SECRET_KEY);
            changing.put("a", large);
        }
    }
}
