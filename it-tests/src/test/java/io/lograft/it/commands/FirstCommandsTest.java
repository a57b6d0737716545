package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What people meet before they have a cluster. */
@Tag("commands")
class FirstCommandsTest {
    @TempDir
    Path directory;

    @Test
    void theQuickstartTakesAFileOfTwoLinesAndAvoidsATakenKafkaPort() throws Exception {
        Path file = Files.writeString(directory.resolve("short.log"), "2026-01-01 one\n2026-01-01 two\n");
        String data = directory.resolve("data").toString();
        int port = FreePorts.forBrokers(3);
        try (ServerSocket otherKafka = new ServerSocket(port + 3, 1, InetAddress.getLoopbackAddress())) {
            Shell.Result result = Shell.asBuilt()
                    .run(
                            Duration.ofMinutes(4),
                            "bin/lograft",
                            "quickstart",
                            file.toString(),
                            "--once",
                            "--dir",
                            data,
                            "--port",
                            Integer.toString(port));

            assertThat(result.bothOrFail())
                    .contains(
                            "Port " + otherKafka.getLocalPort() + " is in use by another program, so the Kafka ports");
        } finally {
            Shell.asBuilt().run(Operator.WAIT, "bin/lograft", "local", "stop", "--dir", data);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "broker start -c",
                "partition reassign execute --file",
                "local start --dir",
                "log dump",
                "metadata restore"
            })
    @Tag("long")
    void aFileOfAnotherOwnerIsNamedInOneLine(String line) throws Exception {
        Path shut = Files.createDirectory(directory.resolve("shut"), PosixFilePermissions.asFileAttribute(Set.of()));
        String asAnyUser = System.getProperty("user.name").equals("root")
                ? "setpriv --inh-caps=-all --bounding-set=-dac_override,-dac_read_search "
                : "";

        // Without those rights, root cannot enter a checkout in another user's home.
        Shell.inRoot()
                .run(Operator.WAIT, "cp", "-R", "bin", "config", "cli/target/dist/lib", directory.toString())
                .orFail();

        Shell.Result result = Shell.asBuilt()
                .in(directory)
                .run(Operator.WAIT, (asAnyUser + "bin/lograft " + line + " " + shut.resolve("file")).split(" ", -1));

        assertThat(result.status()).isOne();
        assertThat(result.errWithout("reading the metadata"))
                .startsWith("error: ")
                .contains("permission denied", shut.toString())
                .hasLineCount(1);
    }
}
