package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Bind;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.TestImages;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** Set-ups for Kafka's images, in which only the image is changed. */
@Tag("packaging")
@Tag("docker")
@Tag("long")
class KafkaImageTest {
    private static final Duration LONG = Duration.ofMinutes(3);

    @Test
    void bothStockModulesRunAndKafkasVolumeKeepsTheRecords() throws Exception {
        DockerImageName image = TestImages.broker();
        String volume = "lograft-test-" + UUID.randomUUID();
        try (var apache = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"));
                var confluent = new ConfluentKafkaContainer(image.asCompatibleSubstituteFor("confluentinc/cp-kafka"))) {
            startOn(volume, apache);
            assertThat(offsetOfNewRecord(apache.getBootstrapServers())).isZero();
            apache.stop();

            startOn(volume, confluent);
            assertThat(offsetOfNewRecord(confluent.getBootstrapServers())).isOne();
            var checks = confluent.execInContainer("sh", "-ec", """
    nc -vz localhost 9092 -w 30
    nc -z localhost 9099 || echo closed
    kafka-topics --bootstrap-server localhost:9093 --list | grep orders
    /opt/kafka/bin/kafka-storage.sh random-uuid
    """);
            assertThat(checks.getStdout()).as(checks.getStderr()).matches("closed\norders\n[\\w-]{22}\n");
        } finally {
            Shell.inRoot()
                    .run(LONG, "docker", "volume", "rm", "--force", volume)
                    .orFail();
        }
    }

    @Test
    @SuppressWarnings("deprecation") // Many applications still have this module.
    void theModuleWithZooKeeperRuns() throws Exception {
        try (var kafka = new org.testcontainers.containers.KafkaContainer(
                TestImages.broker().asCompatibleSubstituteFor("confluentinc/cp-kafka"))) {
            kafka.withStartupTimeout(LONG).start();

            assertThat(offsetOfNewRecord(kafka.getBootstrapServers())).isZero();
        }
    }

    @Test
    void aContainerForCommandsServesABrokerOfAnotherUser() throws Exception {
        String script = """
    trap 'docker rm -fv "$1" "$1-tools" "$1-late" > /dev/null; docker volume rm "$1" > /dev/null' EXIT
    docker run -d --name "$1" --network none --user 1000:1000 -v "$1:/var/lib/kafka/data" \\
      -e KAFKA_LISTENERS=PLAINTEXT://:9092 -e KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092 "$0" > /dev/null
    docker run -d --name "$1-tools" --network "container:$1" --init "$0" sleep infinity > /dev/null
    docker run -d --name "$1-late" --network none "$0" sh -c 'sleep 1000; lograft broker start' > /dev/null
    docker exec "$1-late" /opt/lograft/image/health-check 2> /dev/null || echo waiting
    docker run --rm --network none "$0" /opt/lograft/image/health-check
    docker exec "$1-tools" cub kafka-ready -b localhost:9092 1 120
    docker exec "$1-tools" cub sr-ready localhost 8081 60
    docker exec "$1-tools" cub kafka-ready -b localhost:9092 2 1 2> /dev/null || echo "too few"
    docker exec "$1-tools" kafka-metadata-quorum --bootstrap-server localhost:9092 describe --status | grep LeaderId
    docker exec "$1-tools" kafka-metadata-quorum.sh --bootstrap-server localhost:9092 describe --replication
    docker exec "$1" /opt/lograft/image/health-check
    """;
        String image = TestImages.broker().toString();

        assertThat(Shell.inRoot()
                        .run(LONG, "sh", "-ec", script, image, "lograft-test-" + UUID.randomUUID())
                        .orFail())
                .matches("waiting\nno broker is meant.*\ntoo few\nLeaderId: +1\nNodeId\t.*\n1 .*\tLeader\t\n");
    }

    @Test
    void aContainerIsUnhealthyBeforeItsScriptStartsTheBrokerAndAfterThatHasDied() throws Exception {
        String script = """
    check=/opt/lograft/image/health-check
    docker run --rm --network none --user 0 "$0" \\
      sh -c 'echo node.id=1 > /etc/kafka/server.properties; "$0"' $check 2> /dev/null || echo waiting
    docker run --rm --network none -e 'START=lograft broker start --set flush.mode=never' "$0" \\
      sh -c '$START; "$0"' $check 2> /dev/null || echo dead
    """;
        String image = TestImages.broker().toString();

        assertThat(Shell.inRoot().run(LONG, "sh", "-ec", script, image).orFail())
                .isEqualTo("waiting\ndead\n");
    }

    @Test
    void aCloneWithoutLinksAndModesGivesTheSameCommands(@TempDir Path clone) throws Exception {
        String script = """
    cp -R bin config docker "$0" && cd "$0"
    rm bin/kafka-storage.sh && printf lograft > bin/kafka-storage.sh
    chmod -R go-rwx .
    image=$(docker build -q --build-arg BASE=lograft/base --target common -f docker/Dockerfile .)
    trap 'docker rmi "$image" > /dev/null' EXIT
    docker run --rm --network none "$image" kafka-storage.sh random-uuid
    """;

        assertThat(Shell.inRoot()
                        .run(LONG, "sh", "-ec", script, clone.toString())
                        .orFail())
                .matches("[\\w-]{22}\n");
    }

    private static void startOn(String volume, GenericContainer<?> kafka) {
        // If it knew of the mount, Testcontainers would pull an image to try mounting first.
        kafka.withCreateContainerCmdModifier(
                command -> command.getHostConfig().withBinds(Bind.parse(volume + ":/var/lib/kafka/data")));
        kafka.withStartupTimeout(LONG).start();
    }

    private static long offsetOfNewRecord(String servers) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>("orders", "7", "two coffees"))
                    .get()
                    .offset();
        }
    }
}
