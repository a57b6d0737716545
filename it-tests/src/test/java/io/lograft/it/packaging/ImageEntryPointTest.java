package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ScriptedJava;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the image's entry point hands to Java, which is a script here. It needs no Docker. */
@Tag("packaging")
class ImageEntryPointTest {
    private static final Path ENTRY_POINT = Shell.ROOT.resolve("docker/image/lograft");
    private static final String IMAGE_LISTENERS =
            "grpc://:7400,raft://:7401,http://:7402,kafka://:9092,registry://:8081";

    @TempDir
    Path directory;

    @Test
    void aContainerHasUtf8AndAllStandardStreams() throws Exception {
        assertThat(run("echo \"${LC_ALL:-$LC_CTYPE}\"", "\"$0\" topic list")).isEqualTo("C.UTF-8");
        assertThat(run("readlink /proc/self/fd/0 /proc/self/fd/2", "\"$0\" topic list <&- 2>&-"))
                .isEqualTo("/dev/null\n/dev/null");
    }

    @Test
    void aContainerHasKafkasCommandsWithAndWithoutTheirSuffix() throws Exception {
        for (String name : new String[] {"kafka-topics.sh", "kafka-topics"}) {
            Path link = Files.createSymbolicLink(directory.resolve(name), ENTRY_POINT);
            assertThat(run("echo \"$@\"", link + " --list"))
                    .endsWith(" io.lograft.cli.kafka.KafkaTools kafka-topics.sh --list");
        }
    }

    @Test
    void aBrokerGetsKafkasHeap() throws Exception {
        assertThat(run("echo \"$@\"", "KAFKA_HEAP_OPTS=-Xmx333m \"$0\" broker start"))
                .contains(" -Xmx333m ");
    }

    @Test
    void theImagesDefaultsGiveWayToTheVariablesOfAComposeFile() throws Exception {
        assertThat(listenersAfter("KAFKA_LISTENERS=PLAINTEXT://:29092", ""))
                .isEqualTo("| PLAINTEXT://:29092,grpc://:7400,http://:7402,registry://:8081");
        assertThat(listenersAfter("KAFKA_ADVERTISED_LISTENERS=INSIDE://kafka:29092,HOST://localhost:9092", ""))
                .isEqualTo("| INSIDE://:29092,HOST://:9092,grpc://:7400,http://:7402,registry://:8081");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "KAFKA_LISTENERS=PLAINTEXT://localhost:9092,CONTROLLER://:9093 | localhost",
                "KAFKA_CFG_LISTENERS=controller://0.0.0.0:9093,PLAINTEXT://[::1]:9092 | [::1]",
                "KAFKA_LISTENERS=QUORUM://:9093,A://kafka:9092 KAFKA_CONTROLLER_LISTENER_NAMES=quorum | kafka",
                "KAFKA_LISTENERS=A://127.0.0.1:9092,B://kafka:29092,C://other:9094 | kafka",
                "KAFKA_LISTENERS=A://other:9092,B://kafka:29092 KAFKA_INTER_BROKER_LISTENER_NAME=B | kafka",
                "KAFKA_LISTENERS=A://kafka:29092,CONTROLLER://kafka:9093,B://0.0.0.0:9092 | ''",
                "KAFKA_LISTENERS=CONTROLLER://kafka:9093 | kafka",
                "KAFKA_LISTENERS=A://kafka:9092 KAFKA_NODE_ID=1 KAFKA_CONTROLLER_QUORUM_VOTERS=11@other:9093 | kafka",
                "KAFKA_LISTENERS=CONTROLLER://:9093 | ''",
            })
    void theImagesOwnPortsAreNoMoreOpenThanKafkasListeners(String variables, String host) throws Exception {
        assertThat(listenersAfter(variables, ""))
                .endsWith(",grpc://%1$s:7400,http://%1$s:7402,registry://%1$s:8081".formatted(host));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "KAFKA_NODE_ID=1 KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093",
                "KAFKA_BROKER_ID=2 KAFKA_CONTROLLER_QUORUM_VOTERS=1@one:9093,2@two:9093",
                "KAFKA_CFG_NODE_ID=0 KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@zero:9093",
            })
    void aVoterChoosesItsHostForGrpcByItsEntry(String variables) throws Exception {
        assertThat(listenersAfter("KAFKA_LISTENERS=A://kafka:9092,CONTROLLER://:9093 " + variables, ""))
                .isEqualTo("| A://kafka:9092,CONTROLLER://:9093,http://kafka:7402,registry://kafka:8081");
    }

    @Test
    void theImageKeepsItsDefaultsIfTheBrokerWillIgnoreKafkasVariables() throws Exception {
        String kafkas = "KAFKA_LISTENERS=PLAINTEXT://:29092";
        String kept = IMAGE_LISTENERS + " |";
        assertThat(listenersAfter(kafkas + " LOGRAFT_KAFKA_VARIABLES_ENABLE=false", ""))
                .isEqualTo(kept);
        assertThat(listenersAfter(kafkas + " LOGRAFT_ADVERTISED_ADDRESS=broker-1:7400", ""))
                .isEqualTo(kept);
        assertThat(listenersAfter(kafkas, "-c broker.properties")).isEqualTo(kept);

        Files.createFile(directory.resolve("meta.properties"));
        assertThat(listenersAfter(kafkas, "")).as("data of an older version").isEqualTo(kept);
        Files.createFile(directory.resolve(".kafka-variables"));
        assertThat(listenersAfter(kafkas, "")).as("data of this version").startsWith("| PLAINTEXT://:29092");
    }

    @Test
    void theHealthCheckProbesTheHttpListenerThatTheBrokerHas() throws Exception {
        String kafkas = "KAFKA_LISTENERS=PLAINTEXT://:29092,http://:8080";

        assertThat(probedAfter(kafkas)).isEqualTo("127.0.0.1 8080");
        assertThat(probedAfter("LOGRAFT_LISTENERS=http://[::1]:8083,grpc://:7400"))
                .isEqualTo("::1 8083");
        assertThat(probedAfter("KAFKA_LISTENERS=PLAINTEXT://:29092")).isEqualTo("127.0.0.1 7402");
        assertThat(probedAfter("KAFKA_LISTENERS=PLAINTEXT://kafka:29092")).isEqualTo("kafka 7402");
        assertThat(probedAfter(kafkas + " LOGRAFT_KAFKA_VARIABLES_ENABLE=false"))
                .isEqualTo("127.0.0.1 7402");
    }

    /** The host and port of the image's health check. A script takes the place of the bash that would connect. */
    private String probedAfter(String variables) throws Exception {
        Path bash = ScriptedJava.program(directory.resolve("bin/bash"), "echo \"$4 $5\"");
        return run("exit 1", variables + " PATH=" + bash.getParent() + ":$PATH \"$BASH\" \"$0\" ready");
    }

    /** The listeners that the image hands to a broker: in Lograft's form, then a bar, then in Kafka's form. */
    private String listenersAfter(String variables, String options) throws Exception {
        return run("echo \"$LOGRAFT_LISTENERS | $KAFKA_CFG_LISTENERS\"", variables + " \"$0\" broker start " + options);
    }

    /** Runs a line of bash with the image's variables. The entry point is its {@code $0}. */
    private String run(String java, String line) throws Exception {
        return Shell.inRoot()
                .with(
                        "LOGRAFT_JAVA_HOME",
                        ScriptedJava.create(directory.resolve("java"), "25.0.3", java)
                                .toString())
                .with("LOGRAFT_BUILD", "never")
                .with("LOGRAFT_LISTENERS", IMAGE_LISTENERS)
                .with("LOGRAFT_LOG_DIRS", directory.toString())
                .with("LC_ALL", "POSIX")
                .run(Duration.ofMinutes(1), "bash", "-c", line, ENTRY_POINT.toString())
                .orFail()
                .strip();
    }
}
