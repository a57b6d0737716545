package io.lograft.it.shipped;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.TestImages;
import io.lograft.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example application against the compose cluster, on free ports, while its parts and the containers are killed. */
@Tag("packaging")
@Tag("docker")
@Tag("long")
class ShopComposeTest {
    private static final Duration COMMAND_MAX = Duration.ofMinutes(5);
    private static final List<String> PORT_VARIABLES =
            List.of("PORT", "HTTP_PORT", "KAFKA_PORT", "REGISTRY_PORT", "REST_PORT");

    private final int port = FreePorts.forBrokers(3);
    private Shell shell = Shell.inRoot()
            .with("COMPOSE_FILE", "docker/docker-compose.yml")
            .with("COMPOSE_PROJECT_NAME", "lograft-shop-" + port);

    @BeforeEach
    void startTheCluster() throws Exception {
        shell = shell.with("LOGRAFT_VERSION", TestImages.broker().getVersionPart());
        for (int broker = 1; broker <= 3; broker++) {
            for (int i = 0; i < PORT_VARIABLES.size(); i++) {
                shell = shell.with(
                        "BROKER_" + broker + "_" + PORT_VARIABLES.get(i), Integer.toString(grpcPort(broker) + i));
            }
        }
        compose("up --wait");
    }

    @AfterEach
    void removeTheCluster() throws Exception {
        System.out.println(compose("logs --tail 40"));
        compose("down --volumes --timeout 0");
    }

    @Test
    void billsEachOrderOnceThroughStopsAndKills(@TempDir Path directory) throws Exception {
        String bootstrap = "localhost:%d,localhost:%d,localhost:%d".formatted(grpcPort(1), grpcPort(2), grpcPort(3));
        ShopScenario.run(directory, bootstrap, shop -> {
            shop.stopEachPart();
            shop.commitAnOrderLate();
            shop.killTheRelayBeforeItDeletes();
            shop.killTheReaders();
            // Each broker is killed once, so every leader and coordinator has to move.
            for (String broker : List.of("broker-1", "broker-2", "broker-3")) {
                shop.whileOrdersComeIn(() -> compose("kill " + broker));
                compose("start " + broker);
                Eventually.holds(
                        COMMAND_MAX,
                        "the cluster is healthy again",
                        () -> Shell.lograft(bootstrap, "", "cluster", "health").status() == 0);
            }
        });
    }

    private int grpcPort(int broker) {
        return port + 10 * (broker - 1);
    }

    private String compose(String arguments) throws Exception {
        return shell.run(COMMAND_MAX, ("docker compose " + arguments).split(" "))
                .orFail();
    }
}
