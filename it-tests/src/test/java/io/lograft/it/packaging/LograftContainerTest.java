package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.TestImages;
import io.lograft.testcontainers.LograftContainer;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The module for Testcontainers, used as the test of an application uses it. */
@Tag("packaging")
@Tag("docker")
@Tag("long")
class LograftContainerTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void servesBothProtocolsToTheHostAndUsesItsStartUpCaches() throws Exception {
        try (LograftContainer broker = new LograftContainer(TestImages.broker())) {
            // With AOTMode=on the JVM refuses to start where it would pass over a cache that does not fit.
            broker.withEnv("LOGRAFT_NUM_PARTITIONS", "2")
                    .withEnv("LOGRAFT_JAVA_OPTS", "-XX:AOTMode=on")
                    .start();

            try (Lograft cluster = Lograft.connect(broker.bootstrap())) {
                cluster.admin().createTopic(NewTopic.of("orders"));
                assertThat(cluster.admin().describeTopic("orders").partitions()).hasSize(2);
                assertThat(cluster.producer().send(ProducerRecord.of("orders", "7", "two coffees")))
                        .succeedsWithin(LONG);
                assertThat(cluster.consumer("billing").subscribe("orders").poll(LONG))
                        .hasSize(1);
            }

            Map<String, Object> settings = Map.of(
                    "bootstrap.servers", broker.kafkaBootstrap(), "group.id", "audit", "auto.offset.reset", "earliest");
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of("orders"));
                assertThat(consumer.poll(LONG))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("two coffees");
            }

            try (InputStream metrics =
                    URI.create(broker.httpUrl() + "/metrics").toURL().openStream()) {
                assertThat(metrics).asString(StandardCharsets.UTF_8).contains("lograft_is_controller");
            }

            try (InputStream subjects =
                    URI.create(broker.schemaRegistryUrl() + "/subjects").toURL().openStream()) {
                assertThat(subjects).hasContent("[]");
            }
            assertThat(broker.execInContainer("cat", "/proc/1/maps").getStdout())
                    .containsPattern("/opt/lograft/broker-[\\d.]+aot");
            var command = broker.execInContainer(
                    "sh", "-c", "LOGRAFT_JAVA_OPTS='-XX:AOTMode=on -XX:+PrintCommandLineFlags' lograft topic list");
            assertThat(command.getStdout())
                    .as(command.getStderr())
                    .contains("AOTCache=/opt/lograft/command-", "orders");

            var table = broker.execInContainer(
                    "env LOGRAFT_JAVA_OPTS= lograft table run --topic orders --to lake --until-end".split(" ", -1));
            assertThat(table.getStdout()).as(table.getStderr()).containsPattern("orders +1 +0 ");
        }
    }
}
