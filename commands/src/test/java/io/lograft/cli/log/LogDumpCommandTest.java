package io.lograft.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.dump.SampleDirectory;
import io.lograft.cli.CoreCommandLine;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class LogDumpCommandTest {
    @TempDir
    private File root;

    @Test
    void endsWithItsOutput() throws IOException {
        SampleDirectory.write(root);
        AtomicInteger writes = new AtomicInteger();
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("No space left on device");
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                writes.incrementAndGet();
                write(0);
            }
        };
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = CoreCommandLine.run(
                new String[] {"log", "dump", root.toString()},
                Map.of(),
                full,
                new PrintStream(err, true, StandardCharsets.UTF_8));
        assertThat(status).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo("error: OUTPUT: cannot write the output: No space left on device\n");
        assertThat(writes.get()).isLessThan(5);
    }

    @Test
    void theCommandSaysWhatIsWrong() throws IOException {
        SampleDirectory.write(root);
        assertThat(dump(root.getPath(), "--verify").status()).isZero();
        assertThat(dump().status()).isEqualTo(2);
        assertThat(dump(root.getPath(), "--from", "x").err())
                .startsWith("error: USAGE: ")
                .contains("--from");
        assertThat(dump(root.getPath(), "--from", "5", "--to", "4").status()).isEqualTo(2);
        Outcome missing = dump(root.getPath() + "/nothing");
        assertThat(missing.status()).isEqualTo(1);
        assertThat(missing.err())
                .startsWith("error: STORAGE_ERROR: ")
                .contains("no such file")
                .doesNotContain("java.");
        // As a disk without room leaves it; the broker makes it anew.
        Files.write(snapshot(), new byte[0]);
        Outcome full = dump(root.getPath(), "--verify");
        assertThat(full.status()).as(full.out()).isZero();
        assertThat(full.out()).contains("the snapshot is empty, because the disk was full");
        Files.write(snapshot(), new byte[3]);
        Outcome damaged = dump(root.getPath(), "--verify", "-o", "json");
        assertThat(damaged.status()).isEqualTo(1);
        assertThat(damaged.err()).startsWith("error: CORRUPT_LOG:");
        assertThat(damaged.out()).contains("{\"kind\":\"problem\",\"file\":\"");
    }

    private Path snapshot() throws IOException {
        try (Stream<Path> files = Files.list(root.toPath().resolve("orders-0"))) {
            return files.filter(file -> file.toString().endsWith(".snapshot"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    private record Outcome(int status, String out, String err) {}

    private static Outcome dump(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] words =
                Stream.concat(Stream.of("log", "dump"), Stream.of(arguments)).toArray(String[]::new);
        int status = CoreCommandLine.run(words, Map.of(), out, new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Outcome(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
