package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the compose file's entrypoints derive from where the ports are published. It needs no Docker. */
@Tag("packaging")
class ComposeFileTest {
    private static final String CHANGES = "LOGRAFT_CONSOLE_REMOTE_CHANGES_ENABLE";
    private static final String EXTERNAL = "LOGRAFT_ADVERTISED_EXTERNAL_ADDRESSES";
    private static final String HOSTS = "1@broker-1,2@broker-2,3@broker-3,1@box,2@box,3@box";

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
    void theConsoleAcceptsChangesOnlyOnLoopbackByDefault(String address, String port, String told, String expected)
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
    void theCertificatesNameEveryAdvertisedAddress() throws Exception {
        assertThat(certificateCommands("7400 0.0.0.0:7410 [::]:7420")).containsExactly("init --brokers " + HOSTS);
        assertThat(certificateCommands("127.0.0.2:7400 7410 [fd00::1]:7420"))
                .containsExactly("init --brokers " + HOSTS
                        + ",1@127.0.0.2,2@127.0.0.2,3@127.0.0.2,1@[fd00::1],2@[fd00::1],3@[fd00::1]");
    }

    @Test
    void aLaterRunRenewsTheCertificatesAndAddsANewAddress() throws Exception {
        Files.createDirectory(directory.resolve("security"));

        assertThat(certificateCommands("7400 7410 7420")).containsExactly("renew --keep-keys");
        assertThat(certificateCommands("127.0.0.2:7400 7410 7420"))
                .containsExactly("renew --keep-keys", "add-broker " + HOSTS + ",1@127.0.0.2,2@127.0.0.2,3@127.0.0.2");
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
        install("lograft", "echo \"$" + variable + "\"");
        return run(shell, "compose-broker");
    }

    /** Returns the security commands that the service runs, if the host and its present certificates have the name box. */
    private List<String> certificateCommands(String ports) throws Exception {
        install("lograft", "shift; echo \"$*\"");
        install("keytool", "echo '  DNSName: box'");
        // These would write to the brokers' volumes.
        for (String command : List.of("mkdir", "cp", "chown")) {
            install(command, "");
        }
        install("sed", "[ \"$1\" = -i ] || command -p sed \"$@\"");
        return run(Shell.inRoot().with("OUTSIDE", "box").with("GRPC_PORTS", ports), "compose-certificates")
                .lines()
                .toList();
    }

    private void install(String command, String script) throws Exception {
        Path file = Files.writeString(directory.resolve(command), "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private String run(Shell shell, String entrypoint) throws Exception {
        return shell.in(directory)
                .with("PATH", directory + ":" + System.getenv("PATH"))
                .run(
                        Duration.ofMinutes(1),
                        Shell.ROOT.resolve("docker/image/" + entrypoint).toString())
                .orFail()
                .strip();
    }
}
