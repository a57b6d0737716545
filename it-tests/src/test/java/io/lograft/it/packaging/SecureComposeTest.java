package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.TestImages;
import io.lograft.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The profile "secure", by the commands at the head of the compose file. */
@Tag("packaging")
@Tag("docker")
@Tag("soak")
class SecureComposeTest {
    @TempDir
    Path directory;

    private Shell shell;

    @Test
    void itsBrokersServeTheAdministratorAlone() throws Exception {
        int port = FreePorts.forBrokers(3);
        shell = Shell.asBuilt()
                .with("LOGRAFT_VERSION", TestImages.broker().getVersionPart())
                .with("COMPOSE_PROJECT_NAME", "lograft-secure-" + port);
        for (int broker = 1; broker <= 3; broker++) {
            int own = port + 10 * (broker - 1);
            shell = shell.with("BROKER_" + broker + "_PORT", "" + own)
                    .with("BROKER_" + broker + "_HTTP_PORT", "" + (own + 2))
                    .with("BROKER_" + broker + "_KAFKA_PORT", "" + (own + 3))
                    .with("BROKER_" + broker + "_REGISTRY_PORT", "" + (own + 4))
                    .with("BROKER_" + broker + "_REST_PORT", "" + (own + 5));
        }
        try {
            compose("--profile secure up --wait --force-recreate");
            compose("cp certificates:/var/lib/lograft/security " + directory);
            String address = "localhost:" + port;
            String files = "--security=" + directory.resolve("security");

            assertThat(Shell.lograft(address, "", "topic", "list").err()).contains("UNAUTHENTICATED");
            Shell.lograft(address, "", "topic", "create", "orders", "-p", "3", files)
                    .orFail();
            Shell.lograft(address, "sealed\n", "produce", "orders", files).orFail();
            assertThat(Shell.lograft(address, "", "consume", "orders", "--from-beginning", "--until-end", files)
                            .orFail())
                    .isEqualTo("sealed\n");
            assertThat(directory.resolve("security/kcat.conf"))
                    .content()
                    .contains("ssl.ca.location=security/ca.crt\n")
                    .doesNotContain("/var/lib");
            assertThat(compose("exec -T broker-1 ls security").lines()).containsExactly("ca.crt", "tls.crt", "tls.key");
        } finally {
            compose("--profile secure down --volumes --timeout 0");
        }
    }

    private String compose(String line) throws Exception {
        return shell.run(Duration.ofMinutes(4), ("docker compose -f docker/docker-compose.yml " + line).split(" ", -1))
                .orFail();
    }
}
