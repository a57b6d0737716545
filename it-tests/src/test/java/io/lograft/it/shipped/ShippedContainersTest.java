package io.lograft.it.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.PrintedBlock;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The image and the compose file, started by the manual's commands with no variable set. */
@Tag("packaging")
@Tag("docker")
@Tag("root")
class ShippedContainersTest {
    private static final String INSTALL = "docs/book/install.md";

    @TempDir
    static Path directory;

    private static IsolatedHost host;
    private static IsolatedEngine engine;
    private static ClientMatrix clients;

    @BeforeAll
    static void startAnEngine() throws Exception {
        host = new IsolatedHost(directory);
        engine = new IsolatedEngine(host);
        engine.loadBrokerImage();
    }

    /** Installs the clients at their first use, because the gate's test needs none. */
    private static ClientMatrix clients() throws Exception {
        if (clients == null) {
            clients = new ClientMatrix(host);
        }
        return clients;
    }

    @AfterEach
    void removeTheCluster() throws Exception {
        engine.removeContainers();
        host.run("rm -rf security");
    }

    @AfterAll
    static void stopTheEngine() throws InterruptedException {
        try (IsolatedHost _ = host) {
            if (engine != null) {
                engine.stop();
            }
        }
    }

    @Test
    void theComposeFileStartsAClusterThatServesEachProtocol() throws Exception {
        host.run(PrintedBlock.containing("docker compose", "README.md").code());

        awaitHealth();
        host.run("bin/lograft cluster health --probe --probe-http 1@localhost:7405,2@localhost:7415,3@localhost:7425");
        host.run(PrintedBlock.containing("exec broker-1", INSTALL).code());
    }

    @Test
    @Tag("long")
    void theComposeClusterServesEveryClientThroughEveryBroker() throws Exception {
        host.run(PrintedBlock.containing("docker compose", "README.md").code());
        clients().awaitLeaders(3);

        clients().runCurl();
        clients().runClients(3);
        awaitHealth();
        host.run("bin/lograft cluster health --probe --probe-http 1@localhost:7405,2@localhost:7415,3@localhost:7425");
        for (int broker = 1; broker <= 3; broker++) {
            host.run("docker exec " + container(broker) + " lograft cluster health --probe");
            assertTheCommandLineWorks("docker exec -i " + container(broker) + " lograft", "inside-" + broker);
        }
        host.run(PrintedBlock.containing("exec broker-1", INSTALL).code());

        for (int killed = 1; killed <= 3; killed++) {
            clients().streamAFile(killed % 3 + 1, "docker kill " + container(killed));
            host.run("docker start " + container(killed));
            awaitHealth();
        }
    }

    /** Docker gives a starting container the lowest free address, while the JVMs of the others still have the old ones cached. */
    @Test
    @Tag("long")
    void twoContainersMaySwapTheirAddresses() throws Exception {
        host.run(PrintedBlock.containing("docker compose", "README.md").code());
        clients().awaitLeaders(3);
        clients().runCurl();
        List<String> before = containersByAddress();

        host.run("docker kill %1$s %2$s; docker wait %1$s %2$s; docker start %2$s; docker start %1$s"
                .formatted(before.get(0), before.get(1)));

        assertThat(containersByAddress()).containsExactly(before.get(1), before.get(0), before.get(2));
        awaitHealth();
        clients().runCurl();
    }

    @Test
    @Tag("long")
    void theSecureProfileServesTheAdministratorAlone() throws Exception {
        host.run(PrintedBlock.containing("--profile secure", INSTALL).code());
        clients().awaitLeaders(3);

        clients().runCurl();
        clients().runClients(3);
        assertTheCommandLineWorks("bin/lograft --security security", "sealed");

        assertThat(host.attempt("bin/lograft topic list").err()).contains("UNAUTHENTICATED");
        assertThat(directory.resolve("security/kcat.conf"))
                .content()
                .contains("ssl.ca.location=security/ca.crt\n")
                .doesNotContain("/var/lib");
        assertThat(host.run("docker exec " + container(1) + " ls security").lines())
                .containsExactly("ca.crt", "tls.crt", "tls.key");

        host.run(
                "KAFKA_ADVERTISED_HOST=renamed.test docker compose -f docker/docker-compose.yml run --rm certificates");
        assertThat(host.run("docker exec " + container(1) + " keytool -printcert -file security/tls.crt"))
                .contains("DNSName: renamed.test");
        host.run("until bin/lograft --security security cluster health --probe; do sleep 2; done");
    }

    @Test
    @Tag("long")
    void singleContainersAreNotTakenForEachOther() throws Exception {
        String printed = PrintedBlock.containing("docker run", INSTALL).code();
        // The block begins with the build from the sources, which needs a registry.
        host.run(printed.substring(printed.indexOf("docker run")));
        // On the host, the address that this broker advertises leads to the first container.
        host.run(
                "docker run -d -p 127.0.0.1:17400:7400 -e LOGRAFT_SECURITY_MODE=open -e LOGRAFT_ADVERTISED_ADDRESS=localhost:7400 lograft/broker");
        Eventually.holds(
                IsolatedHost.COMMAND_MAX,
                "both are ready",
                () -> host.run("docker ps -q -f health=healthy").lines().count() == 2);

        clients().awaitLeaders(1);
        clients().runClients(1);
        assertTheCommandLineWorks("bin/lograft -b localhost:17400", "second");

        assertThat(host.run("bin/lograft topic list"))
                .contains(ClientMatrix.TOPIC)
                .doesNotContain("second");
    }

    @Test
    @Tag("long")
    void aContainerWithoutVariablesDoesNotStartOpen() throws Exception {
        Shell.Result result = host.attempt("docker run lograft/broker");

        assertThat(result.status()).isOne();
        assertThat(result.err()).containsIgnoringCase("mode=open");
    }

    /** Without acknowledgements, a record that went to the wrong broker would be lost. */
    private static void assertTheCommandLineWorks(String lograft, String topic) throws Exception {
        String read = host.run("""
                %1$s topic create %2$s --partitions 3 >&2
                seq 1 30 | sed 's/.*/&:&/' | %1$s produce %2$s --key-separator :
                seq 31 60 | sed 's/.*/&:&/' | %1$s produce %2$s --key-separator : --acks none
                %1$s consume %2$s --group %2$s --from-beginning --max-messages 60 | sort -n
                """.formatted(lograft, topic));
        assertThat(read).isEqualTo(host.run("seq 60"));
    }

    private static List<String> containersByAddress() throws Exception {
        return host.run("""
                docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}} {{.Name}}' $(docker ps -q) | sort | cut -d / -f 2
                """).lines().toList();
    }

    private static void awaitHealth() throws Exception {
        host.run("until bin/lograft cluster health; do sleep 2; done");
    }

    private static String container(int broker) {
        return "lograft-broker-" + broker + "-1";
    }
}
