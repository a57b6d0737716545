package io.lograft.it.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.hosts.Commands;
import io.lograft.testing.TestSize;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Brokers on a host, with the defaults that the other tests always replace. */
@Tag("operations")
@Tag("root")
class ShippedDefaultsTest {
    @TempDir
    Path directory;

    /** The launcher chooses this heap on an ordinary laptop. A machine with two cores never gets it by itself. */
    @Test
    @Tag("long")
    void aLocalClusterWithTheHeapOfALaptopServesEveryClientThroughEveryBroker() throws Exception {
        try (IsolatedHost host = new IsolatedHost(directory)) {
            ClientMatrix clients = new ClientMatrix(host);
            host.run("LOGRAFT_HEAP_OPTS='-Xms32m -Xmx2048m' bin/lograft local start");
            clients.awaitLeaders(3);

            clients.runCurl();
            clients.runClients(3);
        }
    }

    static Stream<String> starts() {
        return Stream.of(
                        "bin/lograft broker start",
                        "bin/kafka-server-start.sh config/server.properties",
                        "bin/lograft broker start -c config/broker.properties",
                        "bin/kafka-server-start.sh config/kraft/server.properties")
                .limit(TestSize.of(2, 4));
    }

    @ParameterizedTest
    @MethodSource("starts")
    void aSingleBrokerServesAtTheDefaultPorts(String start) throws Exception {
        try (IsolatedHost host = new IsolatedHost(directory)) {
            Path log = directory.resolve("broker.log");
            Process broker = host.start(start, log);
            Eventually.holds(IsolatedHost.COMMAND_MAX, "the broker is ready", () -> {
                assertThat(broker.isAlive()).as(Files.readString(log)).isTrue();
                return host.attempt("curl -f localhost:7402/readyz").status() == 0;
            });

            host.run("bin/lograft topic create orders --partitions 3");
            String kafka = IsolatedHost.java() + JavaClientsMain.class.getName() + " kafka orders localhost:9092";

            assertThat(host.run(kafka).lines()).contains("[0, 1, 2]");
            assertThat(host.run("bin/lograft consume orders --until-end")).hasLineCount(3);
            // Kafka's files name their listeners, and the registry is not among them.
            assertThat(host.attempt("curl -fsS localhost:8081/subjects").out().strip())
                    .isEqualTo(start.contains("kafka") ? "" : "[]");
        }
    }

    /** The other tests set {@code balance.disk.max.percent=100}, because the machine's own disk may be well filled. */
    @Test
    @Tag("long")
    void fullDisksAreReportedAndDisksWithRoomTakeReplicas() throws Exception {
        String data = Files.createDirectory(directory.resolve("data")).toString();
        Commands.run("mount", "-t", "tmpfs", "-o", "size=2g", "tmpfs", data);
        try (IsolatedHost host = new IsolatedHost(directory)) {
            host.run("""
                    bin/lograft local start --brokers 4
                    bin/lograft topic create orders --partitions 4 --replicas 1
                    seq 100 | sed 's/.*/&:&/' | bin/lograft produce orders --key-separator :
                    fallocate -l $(($(df -m --output=avail data | tail -n 1) - 170))M data/other-files
                    until bin/lograft cluster balance status | grep 'balance.disk.max.percent'; do sleep 2; done
                    rm data/other-files
                    while bin/lograft cluster balance status | grep 'balance.disk.max.percent'; do sleep 2; done
                    bin/lograft broker decommission 4
                    bin/lograft local kill 4
                    """);

            assertThat(host.run("bin/lograft consume orders --until-end")).hasLineCount(100);
        } finally {
            Commands.run("umount", "--lazy", data);
        }
    }
}
