package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.lograft.cli.local.ReadyProbe;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Brokers and commands need no temporary directory for their native libraries, so that it may be mounted noexec or
 * read-only. That of the commands here is one in which not even root can make a file.
 */
@Tag("packaging")
@Tag("long")
class NativeLibrariesTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String OPTIONS =
            String.join(" ", ClusterProcesses.COMPILER_OPTIONS) + " -Djava.io.tmpdir=/proc";
    private static final Shell HARDENED = Shell.asBuilt().with("LOGRAFT_JAVA_OPTS", OPTIONS);

    /** As an application with the SDK, which has the libraries in its jars alone. */
    private static final Shell WITH_JARS_ALONE = HARDENED.with(
            "LOGRAFT_JAVA_OPTS", OPTIONS + " -Djava.library.path=/proc -Dorg.xerial.snappy.lib.path=/proc");

    @TempDir
    static Path directory;

    private static int port;
    private static Process broker;

    @BeforeAll
    static void start() throws IOException {
        port = FreePorts.forBrokers(1);
        Path output = directory.resolve("broker.out");
        ProcessBuilder builder = new ProcessBuilder(brokerCommand(port))
                .directory(Shell.ROOT.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        // The broker's temporary directory is writable. Snappy falls back to the library path where it cannot unpack,
        // which would hide that it tried; under noexec it unpacks, and then fails.
        String writable = " -Djava.io.tmpdir=" + directory;
        builder.environment()
                .putAll(HARDENED.with("LOGRAFT_JAVA_OPTS", OPTIONS + writable).environment());
        broker = builder.start();
        Eventually.holds(
                LONG, () -> "the broker is ready:\n" + contentOf(output.toFile()), () -> ReadyProbe.isReady(port + 2));
    }

    @AfterAll
    static void kill() throws InterruptedException {
        if (broker != null) {
            broker.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @CsvSource({"snappy, libsnappyjava", "lz4, liblz4-java", "zstd, libzstd-jni"})
    void aCodecNeedsNoTemporaryDirectory(String codec, String library) throws Exception {
        write(codec, codec);

        assertThat(run(HARDENED, "consume " + codec + " --from-beginning --until-end")
                        .orFail())
                .isEqualTo("record\n");
        assertThat(Files.readAllLines(Path.of("/proc/" + broker.pid() + "/maps")))
                .filteredOn(mapping -> mapping.contains(".so"))
                .anyMatch(mapping -> mapping.contains(library))
                .noneMatch(mapping -> mapping.contains(directory.toString()));
    }

    @Test
    void aClientReadsSnappyWithoutItsNativeLibrary() throws Exception {
        write("without-snappy", "snappy");

        assertThat(run(WITH_JARS_ALONE, "consume without-snappy --from-beginning --until-end")
                        .orFail())
                .isEqualTo("record\n");
    }

    @Test
    void aClientWithoutZstdSaysWhy() throws Exception {
        write("without-zstd", "zstd");

        for (String command : List.of(
                "produce without-zstd --compression zstd", "consume without-zstd --from-beginning --until-end")) {
            Shell.Result result = run(WITH_JARS_ALONE, command);
            assertThat(result.status()).isOne();
            assertThat(result.err().lines().toList().getLast())
                    .startsWith("error: UNSUPPORTED_COMPRESSION: ")
                    .contains("the native library of zstd", "java.io.tmpdir=/proc");
        }
    }

    @Test
    void arm64HasEachLibraryOfX86() {
        assertThat(librariesFor("aarch64"))
                .contains("libnetty_transport_native_epoll_.so")
                .containsExactlyInAnyOrderElementsOf(librariesFor("x86_64"));
    }

    /** Returns the names of the files without the processor's. */
    private static List<String> librariesFor(String processor) {
        Path libraries = Shell.ROOT.resolve("cli/target/dist/lib/native/" + processor);
        return Stream.of(libraries.toFile().list())
                .map(name -> name.replaceFirst("x86_64|aarch_64|linux64|linux-aarch64", ""))
                .toList();
    }

    @Test
    void aBrokerWithoutACodecDoesNotStart() throws Exception {
        Shell.Result result = WITH_JARS_ALONE.run(LONG, brokerCommand(FreePorts.forBrokers(1)));

        assertThat(result.status()).isOne();
        assertThat(result.err().lines().toList().getLast())
                .startsWith("error: UNAVAILABLE: broker 1 cannot start: the native library of zstd")
                .contains("java.io.tmpdir=/proc");
    }

    private static void write(String topic, String codec) throws Exception {
        run(HARDENED, "topic create " + topic + " -p 1 -r 1").orFail();
        run(HARDENED, "produce " + topic + " --compression " + codec).orFail();
    }

    private static Shell.Result run(Shell shell, String arguments) throws Exception {
        return shell.run("record\n", LONG, ("bin/lograft -b 127.0.0.1:" + port + " " + arguments).split(" "));
    }

    private static String[] brokerCommand(int first) {
        Path data = directory.resolve("data-" + first);
        return new String[] {
            "bin/lograft",
            "broker",
            "start",
            "--set",
            "listeners=grpc://127.0.0.1:%d,raft://127.0.0.1:%d,http://127.0.0.1:%d"
                    .formatted(first, first + 1, first + 2),
            "--set",
            "metadata.voters=1@127.0.0.1:" + (first + 1),
            "--set",
            "log.dirs=" + data.resolve("log"),
            "--set",
            "metadata.dir=" + data.resolve("metadata")
        };
    }
}
