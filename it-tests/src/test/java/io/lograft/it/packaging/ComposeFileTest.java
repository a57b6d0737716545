package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings that the compose file's entrypoint derives from where the ports are published. It needs no Docker. */
@Tag("packaging")
@Tag("quick")
class ComposeFileTest {
    private static final String CHANGES = "LOGRAFT_CONSOLE_REMOTE_CHANGES_ENABLE";
    private static final String EXTERNAL = "LOGRAFT_ADVERTISED_EXTERNAL_ADDRESSES";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 7402, '', true",
        "0.0.0.0, 127.0.0.1:7402, '', true",
        "0.0.0.0, [::1]:7402, '', true",
        "0.0.0.0, 7402, '', ''",
        "192.0.2.7, 7402, '', ''",
        "127.0.0.1, 0.0.0.0:7402, '', ''",
        "127.0.0.1, [::]:7402, '', ''",
        "127.0.0.1, 7402, false, false",
        "0.0.0.0, 7402, true, true"
    })
    void theConsoleTakesChangesOnlyOnLoopbackUnlessItIsTold(String address, String port, String told, String expected)
            throws Exception {
        Shell shell = Shell.inRoot()
                .with("PUBLISHED_AT", address)
                .with("CONSOLE_PORT", port)
                .with(CHANGES, told);
        assertThat(valueAtStart(shell, CHANGES)).isEqualTo(expected);
    }

    @Test
    void theExternalAddressesAreThePublishedPorts() throws Exception {
        Shell usual = Shell.inRoot().with("PUBLISHED_AT", "127.0.0.1").with("OUTSIDE", "localhost");
        assertThat(valueAtStart(usual.with("GRPC_PORTS", "7400 127.0.0.1:7410 127.0.0.3:7400"), EXTERNAL))
                .isEqualTo("1@localhost:7400,2@localhost:7410,3@127.0.0.3:7400");

        Shell open = Shell.inRoot().with("PUBLISHED_AT", "0.0.0.0").with("OUTSIDE", "box");
        assertThat(valueAtStart(open.with("GRPC_PORTS", "7400 [::]:7410 [::1]:7420"), EXTERNAL))
                .isEqualTo("1@box:7400,2@box:7410,3@[::1]:7420");
    }

    @Test
    void theVolumesKeepTheirReleasedNames() {
        assertThat(Shell.ROOT.resolve("docker/docker-compose.yml"))
                .content()
                .contains(
                        "\nname: lograft\n",
                        "\nvolumes:\n  broker-1:\n  broker-2:\n  broker-3:\n  certificates:\n  keys:\n  store:\n");
    }

    private String valueAtStart(Shell shell, String variable) throws Exception {
        Path broker = Files.writeString(directory.resolve("lograft"), "#!/bin/sh\necho \"$" + variable + "\"\n");
        assertThat(broker.toFile().setExecutable(true)).isTrue();
        return shell.in(directory)
                .with("PATH", directory + ":" + System.getenv("PATH"))
                .run(
                        Duration.ofMinutes(1),
                        Shell.ROOT.resolve("docker/image/compose-broker").toString())
                .orFail()
                .strip();
    }
}
