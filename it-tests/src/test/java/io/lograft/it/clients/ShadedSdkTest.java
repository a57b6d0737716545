package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The jar of lograft-sdk, with the programs of src/test/applications compiled against it and run in JVMs of their own. This module
 * cannot depend on the jar, whose classes have the names of lograft-client's.
 */
@Tag("clients")
class ShadedSdkTest {
    private static final Path SDK = Shell.ROOT.resolve("client/shaded/target/lograft-sdk.jar");

    @RegisterExtension
    final ClusterProcesses cluster = new ClusterProcesses(1);

    @TempDir
    Path directory;

    @BeforeAll
    static void isBuilt() {
        assertThat(SDK).as("made by: mvn package -pl client/shaded -am").exists();
    }

    @Test
    void hasNothingUnderTheNameOfAnotherLibrary() throws IOException {
        try (ZipFile jar = new ZipFile(SDK.toFile())) {
            List<String> names = jar.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .toList();
            assertThat(names)
                    .filteredOn(name -> !name.matches("io/lograft/(access|client|model|record|wire|shaded)/.*"))
                    .filteredOn(name -> !name.matches("META-INF/(maven/|services/io.lograft|native/libio_lograft).*"))
                    .containsExactlyInAnyOrder("META-INF/MANIFEST.MF", "META-INF/LICENSE", "META-INF/NOTICE");
            assertThat(names)
                    .filteredOn(name -> name.matches(".*/(NewTopic|TopicPartition|Acks).class"))
                    .hasSize(3);
            assertThat(names)
                    .contains(
                            "META-INF/native/libio_lograft_shaded_netty_transport_native_epoll_x86_64.so",
                            "META-INF/native/libio_lograft_shaded_netty_transport_native_epoll_aarch_64.so");
        }
    }

    @Test
    void writesAndReadsWhateverLibrariesTheApplicationHas() throws Exception {
        new Operator(cluster).runs("security init --dir " + directory.resolve("security"));
        cluster.start(directory, "security.dir=" + directory.resolve("security"));
        String springs =
                Path.of("target/application-libraries/*").toAbsolutePath().toString();
        String exchange = "two coffees\nwritten 1.0\nread 1.0\n";

        assertThat(run("CrowdedApplication", "spring", springs))
                .startsWith("Netty 4.1.")
                .endsWith(exchange);
        assertThat(run("CrowdedApplication", "newest", ours("netty,protobuf,micrometer")))
                .startsWith("Netty 4.2.")
                .endsWith(exchange);
        assertThat(run("PlainApplication", "plain").lines())
                .containsExactly("NONE", "GZIP", "SNAPPY", "LZ4", "ZSTD", "INVALID_TOPIC_NAME");
    }

    private String run(String application, String topic, String... libraries) throws Exception {
        StringJoiner classPath = new StringJoiner(File.pathSeparator);
        List.of(libraries).forEach(classPath::add);
        classPath.add(SDK.toString()).add(ours("slf4j-api,zstd-jni,lz4-java,snappy-java"));
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        String source = "it-tests/src/test/applications/" + application + ".java";
        return Shell.inRoot()
                .with("LOGRAFT_SECURITY", directory.resolve("security").toString())
                .run(
                        Duration.ofMinutes(3),
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath.toString(),
                        source,
                        cluster.bootstrap(),
                        topic)
                .orFail();
    }

    /** The class path of these libraries in the versions that the broker has. */
    private static String ours(String names) throws IOException {
        StringJoiner classPath = new StringJoiner(File.pathSeparator);
        Path lib = Shell.ROOT.resolve("cli/target/dist/lib");
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "{" + names + "}-*.jar")) {
            jars.forEach(jar -> classPath.add(jar.toString()));
        }
        return classPath.toString();
    }
}
