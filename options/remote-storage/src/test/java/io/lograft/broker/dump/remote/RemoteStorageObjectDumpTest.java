package io.lograft.broker.dump.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.dump.LogDump;
import io.lograft.broker.dump.LogDumpFileNames;
import io.lograft.broker.dump.LogDumpOptions;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.record.BatchHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code log dump} on the directory of a partition in remote storage. */
final class RemoteStorageObjectDumpTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream shown = new ByteArrayOutputStream();
    private Path firstObject;

    @BeforeEach
    void upload() throws IOException {
        TieredBroker broker = new TieredBroker("remote.storage.enable=true", "remote.upload.interval.ms=1000");
        broker.write(100);
        broker.assertSwept();
        for (Map.Entry<String, byte[]> object : broker.store.objects.entrySet()) {
            Files.write(directory.resolve(LogDumpFileNames.of(object.getKey())), object.getValue());
        }
        firstObject = directory.resolve(
                LogDumpFileNames.of(broker.objects().getFirst().key()));
    }

    private long problems(boolean isVerifying) throws IOException {
        return LogDump.run(
                new LogDumpOptions(directory.toString(), isVerifying, 0, Long.MAX_VALUE, false, false, false),
                List.of(new RemoteStorageObjectDump.FileType()),
                List.of(),
                new PrintStream(shown, true, StandardCharsets.UTF_8));
    }

    @Test
    void showsTheManifestAndTheBatches() throws IOException {
        assertThat(problems(true)).isZero();
        assertThat(problems(false)).isZero();

        assertThat(shown.toString(StandardCharsets.UTF_8)).contains("topic=orders", "endOffset=100", "baseOffset=99");
    }

    @Test
    void findsDamageThatOnlyTheIndexCanShow() throws IOException {
        byte[] bytes = Files.readAllBytes(firstObject);
        bytes[BatchHeader.LEADER_EPOCH_POSITION + 3] ^= 1;
        Files.write(firstObject, bytes);

        assertThat(problems(true)).isPositive();
        assertThat(shown.toString(StandardCharsets.UTF_8))
                .contains(firstObject.getFileName().toString());
    }
}
