package io.lograft.it.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.text.JsonTrees;
import io.lograft.client.Lograft;
import io.lograft.client.SchemaAdmin;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Unchanged serializers write and read through the built-in registry, to topics that validate each payload. */
@Tag("kafka")
@Tag("serializers")
class SerializersTest {
    private static final Path PROGRAMS = Shell.ROOT.resolve("it-tests/src/test/serializers");
    private static final Path CONDA = Shell.ROOT.resolve("target/serializers/bin");
    private static final Duration RUN_MAX = Duration.ofMinutes(5);

    private static final Map<String, List<String>> WRITERS = Map.of(
            "avro", List.of("python", "confluent-js", "kafkajs"),
            "json", List.of("python", "confluent-js", "kafkajs"),
            "protobuf", List.of("python", "confluent-js"),
            "lines", List.of("python", "confluent-js"),
            "headers", List.of("python"),
            "notes", List.of("kafkajs"));

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1).withKafka().withRegistry();

    @TempDir
    Path directory;

    @Test
    void everyClientReadsWhatTheOthersWrite() throws Exception {
        run(PROGRAMS.resolve("build").toString());
        run(CONDA.resolve("protoc").toString(), "--include_imports", "-o" + descriptors(), "order.proto");
        brokers.start(directory);
        Operator operator = new Operator(brokers);
        // KafkaJS writes its Protobuf notes without a message index.
        WRITERS.keySet()
                .forEach(topic ->
                        operator.runs("topic create " + topic + " --partitions 1 --config value.schema.validation="
                                + (topic.equals("notes") ? "id" : "payload")));
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            SchemaAdmin schemas = cluster.admin().schemas();
            schemas.register("money.proto", protobufText("money.proto"));
            SchemaDefinition order = protobufText("order.proto")
                    .withReferences(List.of(new SchemaReference("money.proto", "money.proto", 1)));
            int id = schemas.register("lines-value", order).id();

            python("write");
            node("write");

            // The serializers have sent descriptors and reprints, and each has found the schema that was there.
            assertThat(schemas.subjects(SchemaAdmin.Listing.LIVE))
                    .hasSize(WRITERS.size() + 1)
                    .allMatch(latest -> latest.version() == 1);
            assertThat(schemas.lookUp("protobuf-value", order).id()).isEqualTo(id);
        }

        assertThat(python("read"))
                .containsExactlyInAnyOrderElementsOf(
                        records("", "avro", "headers", "json", "protobuf").toList());
        assertThat(node("read"))
                .containsExactlyInAnyOrderElementsOf(Stream.concat(
                                records("confluent-js ", "avro", "json", "protobuf"),
                                records("kafkajs ", "avro", "json", "notes"))
                        .toList());
        assertThat(flink())
                .containsExactly(
                        "read shop.Order", "version 1 of [1]", "level BACKWARD", "compatible false", "refused 409");
        WRITERS.forEach((topic, writers) -> assertThat(
                        operator.runs("consume " + topic + " --decode --from-beginning --until-end")
                                .lines())
                .map(line -> JsonTrees.text(JsonTrees.parse(line).get("writer")))
                .isEqualTo(writers));
        assertThat(operator.runs("consume lines --decode --from-beginning --until-end --output json")
                        .lines())
                .allMatch(line -> line.contains("shop.Order.Line"));
    }

    private static Stream<String> records(String reader, String... topics) {
        return Stream.of(topics)
                .flatMap(topic -> WRITERS.get(topic).stream().map(writer -> reader + topic + " " + writer));
    }

    private static SchemaDefinition protobufText(String file) throws IOException {
        return SchemaDefinition.of("PROTOBUF", Files.readString(PROGRAMS.resolve(file)));
    }

    private List<String> python(String action) throws Exception {
        return run(
                CONDA.resolve("python").toString(),
                "serializers.py",
                action,
                brokers.kafkaBootstrap(),
                registry(),
                descriptors());
    }

    private List<String> node(String action) throws Exception {
        return run("node", "serializers.mjs", action, brokers.kafkaBootstrap(), registry(), descriptors());
    }

    private List<String> flink() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return run(java, "-XX:TieredStopAtLevel=1", "-cp", "target/*", "FlinkFormat.java", registry());
    }

    private String registry() {
        return "http://" + brokers.registryAddress(1);
    }

    private String descriptors() {
        return directory.resolve("order.descriptors").toString();
    }

    private static List<String> run(String... command) throws Exception {
        return Shell.inRoot()
                .in(PROGRAMS)
                .run(RUN_MAX, command)
                .orFail()
                .lines()
                .toList();
    }
}
