package io.lograft.broker.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.remote.format.RemoteFileEnvelope;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mapped file that is truncated raises the same signal, SIGBUS, as one whose disk has failed. */
final class FailedMappingTest {
    @AutoClose
    @SuppressWarnings("MustBeClosedChecker") // JUnit closes it.
    private final Arena mapping = Arena.ofShared();

    private List<ByteBuffer> parts;

    @BeforeEach
    void mapAndTruncate(@TempDir Path directory) throws IOException {
        try (FileChannel file = FileChannel.open(
                directory.resolve("point"),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            parts = List.of(file.map(FileChannel.MapMode.READ_WRITE, 0, 2 << 20, mapping)
                    .asByteBuffer());
            file.truncate(1 << 20);
        }
    }

    @Test
    void theChecksumFailsWithoutCrashingTheProcess() {
        assertThatThrownBy(() -> RemoteFileEnvelope.POINT.seal(parts, out -> {}))
                .isInstanceOf(InternalError.class);
    }

    @Test
    void theUploadFailsLikeAnyOther() {
        var store =
                new ThreadedAsyncObjectStore(new MemoryStore(), Runnable::run, new ThreadedAsyncObjectStore.Counts());

        CompletableFuture<Void> upload = store.put("point", parts);

        assertThat(upload.exceptionNow())
                .isInstanceOf(ObjectStoreException.class)
                .hasMessageContaining("local file");
    }
}
