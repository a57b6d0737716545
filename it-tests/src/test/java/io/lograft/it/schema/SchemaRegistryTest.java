package io.lograft.it.schema;

import static io.lograft.it.schema.RegistryCalls.labelled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.ProducerRecord;
import io.lograft.client.SchemaAdmin;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.model.ErrorCode;
import io.lograft.model.SchemaDefinition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The registry on three brokers. Each case has subjects of its own. */
@Tag("kafka")
class SchemaRegistryTest {
    private static final int SCHEMAS = 1_000;

    @RegisterExtension
    final SharedCluster cluster = new SharedCluster(3);

    private RegistryCalls at(int broker) {
        return RegistryCalls.of(cluster.brokers(), broker);
    }

    @Test
    void aSchemaRegisteredAtOneBrokerIsServedByTheOthersAtOnce() throws IOException {
        for (int round = 0; round < 12; round++) {
            String schema = labelled("at once " + round + (round == 0 ? "x".repeat(900_000) : ""));
            int id = at(1 + round % 3).register("at%2Fonce", schema).id();

            assertThat(at(1 + (round + 1) % 3).read("/schemas/ids/" + id).schema())
                    .isEqualTo(schema);
            assertThat(at(1 + (round + 2) % 3)
                            .read("/subjects/at%2Fonce/versions/latest")
                            .id())
                    .isEqualTo(id);
        }
        try (Lograft sdk = Lograft.connect(cluster.bootstrap())) {
            SchemaAdmin schemas = sdk.admin().schemas();
            assertThat(schemas.versions("at/once", SchemaAdmin.Listing.LIVE)).hasSize(12);
            assertThatThrownBy(() -> schemas.register("at/once", SchemaDefinition.of("AVRO", "\"int\"")))
                    .isInstanceOfSatisfying(
                            LograftException.class,
                            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.INCOMPATIBLE_SCHEMA));
        }
    }

    @Test
    @Tag("long")
    void threeBrokersThatRegisterUnderKillsGiveNoIdTwiceAndLoseNone() throws Exception {
        ClusterProcesses brokers = cluster.brokers();
        Map<Integer, String> acknowledged = new ConcurrentHashMap<>();
        AtomicInteger next = new AtomicInteger();
        Semaphore allowed = new Semaphore(SCHEMAS / 2);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Void>> writers = brokers.ids().stream()
                    .map(broker -> threads.<Void>submit(() -> {
                        for (int number = next.getAndIncrement(); number < SCHEMAS; number = next.getAndIncrement()) {
                            allowed.acquire();
                            String schema = labelled("killed " + number);
                            int id = registerAtLast(broker, "killed-" + number % 100, schema);
                            assertThat(acknowledged.put(id, schema)).isNull();
                        }
                        return null;
                    }))
                    .toList();
            try {
                for (int count : List.of(SCHEMAS / 5, 3 * SCHEMAS / 5)) {
                    Eventually.holds(
                            Operator.WAIT,
                            count + " are registered",
                            () -> acknowledged.size() >= count
                                    || writers.stream().anyMatch(Future::isDone));
                    List<Integer> leader = List.of(leaderOfSchemas());
                    brokers.kill(leader);
                    brokers.restart(leader);
                    allowed.release(SCHEMAS / 2);
                }
                for (Future<Void> writer : writers) {
                    writer.get();
                }
            } finally {
                threads.shutdownNow();
            }
        }

        assertThat(acknowledged).hasSize(SCHEMAS);
        for (int broker : brokers.ids()) {
            JsonNode all = JsonTrees.parse(
                    at(broker).read("/schemas?subjectPrefix=killed-").body());
            assertThat(all.valueStream()
                            .map(JsonTrees::object)
                            .collect(Collectors.toMap(
                                    one -> JsonTrees.intOf(one.get("id")), one -> JsonTrees.text(one.get("schema")))))
                    .isEqualTo(acknowledged);
        }
    }

    private int registerAtLast(int broker, String subject, String schema) {
        AtomicInteger id = new AtomicInteger();
        Eventually.holds(Operator.WAIT, "broker " + broker + " registers " + schema, () -> {
            RegistryCalls.Reply reply = at(broker).register(subject, schema);
            if (reply.status() >= 500) {
                throw new IOException(reply.body());
            }
            id.set(reply.id());
            return true;
        });
        return id.get();
    }

    private int leaderOfSchemas() {
        try (Lograft sdk = Lograft.connect(cluster.bootstrap())) {
            return sdk.admin()
                    .describeTopic("__schemas")
                    .partitions()
                    .getFirst()
                    .leader();
        }
    }

    @Test
    @Tag("long")
    void noSettingErasesTheStoreAndNoIdIsReused() throws IOException {
        Operator operator = new Operator(cluster.brokers());
        int kept = at(1).register("retained", labelled("retained")).id();
        int highest = at(1).register("removed", labelled("removed")).id();

        assertThat(operator.tries("topic alter __schemas -c cleanup.policy=delete")
                        .err())
                .contains("managed by the brokers");
        assertThat(operator.tries("topic delete __schemas").err()).contains("cannot be deleted");
        try (Lograft sdk = Lograft.connect(cluster.bootstrap())) {
            assertThat(sdk.producer().send(ProducerRecord.of("__schemas", "key", "value")))
                    .failsWithin(Operator.WAIT)
                    .withThrowableThat()
                    .withMessageContaining("is written by");
        }
        operator.runs("topic alter __schemas -c retention.ms=1 -c retention.bytes=1 -c delete.retention.ms=0"
                + " -c segment.ms=100 -c min.cleanable.dirty.ratio=0");
        assertThat(at(2).send("DELETE", "/subjects/removed", "").status()).isEqualTo(200);
        assertThat(at(3).send("DELETE", "/subjects/removed?permanent=true", "").status())
                .isEqualTo(200);
        Eventually.holds(
                Operator.WAIT, "broker 2 has compacted the deleted schema away", () -> !isOnDisk(2, "removed"));
        cluster.brokers().kill(List.of(2));
        cluster.brokers().restart(List.of(2));

        assertThat(at(2).read("/schemas/ids/" + kept).schema()).isEqualTo(labelled("retained"));
        assertThat(at(2).read("/schemas/ids/" + highest).status()).isEqualTo(404);
        assertThat(at(2).register("removed", labelled("another")).id()).isEqualTo(highest + 1);
        operator.runs("topic alter __schemas -c segment.ms=604800000 -c min.cleanable.dirty.ratio=0.5");
    }

    private boolean isOnDisk(int broker, String label) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.brokers().logDirectory(broker))) {
            for (Path file : files.filter(path -> path.toString().matches(".*/__schemas[^/]*/\\d+\\.log"))
                    .toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(labelled(label))) {
                    return true;
                }
            }
            return false;
        }
    }
}
