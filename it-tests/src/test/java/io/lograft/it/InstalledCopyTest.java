package io.lograft.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code packaging/dist} makes, unpacked on a machine that has a JDK and neither Maven nor the sources. */
@Tag("it")
class InstalledCopyTest {
    private static final Duration LONG = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    @Test
    void runsWhereItIsUnpackedAndChangesNothingThere() throws Exception {
        List<Path> made = Shell.inRoot()
                .with("LOGRAFT_BUILD", "never")
                .run(LONG, "packaging/dist", "deb")
                .orFail()
                .lines()
                .map(Shell.ROOT::resolve)
                .toList();
        assertThat(made).hasSize(2);
        Shell there = new Shell(directory, Map.of("PATH", "/usr/bin:/bin", "JAVA_HOME", ""));
        there.run(LONG, "tar", "-xzf", made.get(0).toString()).orFail();
        Path home = only(directory);
        Set<String> before = names(home);

        writeAndRead(there.in(home));
        assertThat(names(home)).as("no caches, no logs").isEqualTo(before);

        Path root = directory.resolve("root");
        there.run(LONG, "dpkg-deb", "-x", made.get(1).toString(), root.toString())
                .orFail();
        assertThat(there.run(LONG, root.resolve("usr/bin/lograft").toString(), "--version")
                        .orFail())
                .startsWith("lograft ");
        assertThat(root.resolve("etc/lograft/broker.properties"))
                .content()
                .contains("\nlog.dirs=/var/lib/lograft/log\n", "\nmetadata.dir=/var/lib/lograft/metadata\n");
        assertThat(root.resolve("usr/lib/systemd/system/lograft.service"))
                .content()
                .contains("ExecStart=/usr/bin/lograft broker start -c /etc/lograft/broker.properties\n");
    }

    private void writeAndRead(Shell home) throws Exception {
        int port = FreePorts.forBrokers(1);
        String listeners = "listeners=grpc://localhost:%d,raft://localhost:%d,http://localhost:%d"
                .formatted(port, port + 1, port + 2);
        String[] broker = {
            "bin/lograft",
            "broker",
            "start",
            "--daemon",
            "-c",
            "config/broker.properties",
            "--set",
            listeners,
            "--set",
            "log.dirs=" + directory.resolve("log"),
            "--set",
            "metadata.dir=" + directory.resolve("metadata")
        };
        home.run(LONG, broker).orFail();
        try {
            String bootstrap = "localhost:" + port;
            home.run(LONG, "bin/lograft", "-b", bootstrap, "topic", "create", "orders")
                    .orFail();
            home.run("two coffees\n", LONG, "bin/lograft", "-b", bootstrap, "produce", "orders")
                    .orFail();
            assertThat(home.run(
                                    LONG,
                                    "bin/lograft",
                                    "-b",
                                    bootstrap,
                                    "consume",
                                    "orders",
                                    "--from-beginning",
                                    "--until-end")
                            .orFail())
                    .isEqualTo("two coffees\n");
        } finally {
            home.run(LONG, "bin/lograft", "broker", "stop", "--set", "log.dirs=" + directory.resolve("log"))
                    .orFail();
        }
    }

    private static Path only(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> all = files.toList();
            assertThat(all).hasSize(1);
            return all.getFirst();
        }
    }

    private static Set<String> names(Path home) throws IOException {
        try (Stream<Path> files = Files.walk(home)) {
            return files.map(home::relativize).map(Path::toString).collect(Collectors.toSet());
        }
    }
}
